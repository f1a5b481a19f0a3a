package io.concordcache.annotations;

import java.util.Objects;
import javax.cache.annotation.GeneratedCacheKey;

/**
 * The default key of an annotated method: its key parameters as one string, such as {@code "anna",42L}. Immutable.
 *
 * <p>Two keys are equal if and only if their parameters are equal according to {@code Arrays.deepEquals}. The text is
 * the same in every JVM and works with every provider, whether it compares keys by {@code equals} or by their bytes. It
 * contains neither the method nor the cache name, so methods with the same parameters and cache share entries, as
 * JSR-107 requires.
 *
 * @param text the parameters, as Java literals where possible
 */
public record MethodKey(String text) implements GeneratedCacheKey {
    private static final long serialVersionUID = 1;

    /**
     * Creates a key.
     *
     * @throws NullPointerException if {@code text} is null
     */
    public MethodKey {
        Objects.requireNonNull(text, "the text of a key is null");
    }

    /**
     * Returns the key of a call with these parameters, for direct access to an annotated method's cache.
     *
     * @param parameters the key parameters in declaration order; each may be null
     * @throws IllegalArgumentException if a parameter has a type without a stable form
     */
    public static MethodKey of(Object... parameters) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parameters.length; i++) {
            if (i > 0) {
                text.append(',');
            }
            KeyText.append(text, parameters[i]);
        }
        return new MethodKey(text.toString());
    }

    @Override
    public String toString() {
        return text;
    }
}
