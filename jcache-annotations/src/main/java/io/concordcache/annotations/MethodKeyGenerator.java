package io.concordcache.annotations;

import io.concordcache.annotations.reflect.MethodNames;
import java.lang.annotation.Annotation;
import javax.cache.CacheException;
import javax.cache.annotation.CacheInvocationParameter;
import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CacheKeyInvocationContext;
import javax.cache.annotation.GeneratedCacheKey;

/** The default key generator, which creates a {@link MethodKey} from the key parameters. Thread-safe. */
public final class MethodKeyGenerator implements CacheKeyGenerator {
    /** Creates a generator, which is stateless. */
    public MethodKeyGenerator() {}

    /** @throws CacheException if a parameter has a type without a stable form; the message says which */
    @Override
    public GeneratedCacheKey generateCacheKey(CacheKeyInvocationContext<? extends Annotation> context) {
        CacheInvocationParameter[] parameters = context.getKeyParameters();
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parameters.length; i++) {
            if (i > 0) {
                text.append(',');
            }
            try {
                KeyTextEncoder.append(text, parameters[i].getValue());
            } catch (KeyTextEncoder.UnstableException e) {
                throw invalidKeyParameter(MethodNames.of(context.getMethod()), parameters[i].getParameterPosition(), e);
            }
        }
        return new MethodKey(text.toString());
    }

    static CacheException invalidKeyParameter(String method, int position, KeyTextEncoder.UnstableException reason) {
        return new UnstorableKeyException(
                method + ": parameter " + (position + 1) + " cannot be part of a cache key: " + reason.getMessage()
                        + ". " + MethodRules.KEY_ADVICE,
                reason);
    }
}
