package io.concordcache.annotations;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import javax.cache.annotation.GeneratedCacheKey;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a cache created for one method. A JSR-107 configuration holds only raw classes, which reduces
 * {@code List<Product>} to {@code List}. This one therefore also implements its own generic type, such as
 * {@code Configuration<GeneratedCacheKey, List<Product>>}, for providers that need the type arguments.
 */
final class MethodConfiguration extends MutableConfiguration<GeneratedCacheKey, Object> implements ParameterizedType {
    private static final long serialVersionUID = 1;

    private final transient Type returned;

    /**
     * @param valueClass the class of the method's result
     * @param returned the same type with its type arguments
     */
    MethodConfiguration(Class<?> valueClass, Type returned) {
        this.returned = returned;
        setTypes(GeneratedCacheKey.class, asObject(valueClass));
    }

    @SuppressWarnings("unchecked") // the values are all of that class
    private static Class<Object> asObject(Class<?> type) {
        return (Class<Object>) type;
    }

    @Override
    public Type[] getActualTypeArguments() {
        return new Type[] {GeneratedCacheKey.class, returned};
    }

    @Override
    public Type getRawType() {
        return Configuration.class;
    }

    @Override
    @Nullable
    public Type getOwnerType() {
        return null;
    }
}
