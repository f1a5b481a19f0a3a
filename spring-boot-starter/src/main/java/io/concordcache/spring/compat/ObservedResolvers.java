package io.concordcache.spring.compat;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.util.ReflectionUtils;

/**
 * An interceptor's map of annotation metadata, which passes the caches of each annotation through a function. That reaches an interceptor that
 * cannot be replaced, whichever resolver or manager its annotations name.
 */
@SuppressWarnings("serial") // the interceptor's collaborators are not serializable either
public final class ObservedResolvers extends ConcurrentHashMap<Object, Object> {
    private static final @Nullable Field METADATA = field(CacheAspectSupport.class.getName(), "metadataCache");
    private static final @Nullable Field RESOLVER =
            field(CacheAspectSupport.class.getName() + "$CacheOperationMetadata", "cacheResolver");

    /** Replaces the caches that were resolved for one annotation of one call. */
    public interface Views
            extends BiFunction<
                    Collection<? extends Cache>, CacheOperationInvocationContext<?>, Collection<? extends Cache>> {}

    private final Field resolver;
    private final Views views;

    private ObservedResolvers(Field resolver, Views views) {
        this.resolver = resolver;
        this.views = views;
    }

    private static @Nullable Field field(String owner, String name) {
        try {
            Field field = Class.forName(owner, false, CacheAspectSupport.class.getClassLoader())
                    .getDeclaredField(name);
            return field.trySetAccessible() ? field : null;
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    /** Replaces an earlier function, as when contexts share an aspect. Does nothing if Spring lacks the fields. */
    public static void install(CacheAspectSupport interceptor, Views views) {
        if (METADATA != null && RESOLVER != null) {
            ReflectionUtils.setField(METADATA, interceptor, new ObservedResolvers(RESOLVER, views));
        }
    }

    public static boolean isInstalled(Object interceptor) {
        return METADATA != null
                && interceptor instanceof CacheAspectSupport
                && ReflectionUtils.getField(METADATA, interceptor) instanceof ObservedResolvers;
    }

    /** Spring stores the metadata before it uses it. */
    @Override
    public @Nullable Object put(Object operation, Object metadata) {
        if (ReflectionUtils.getField(resolver, metadata) instanceof CacheResolver original) {
            CacheResolver observed = context -> views.apply(original.resolveCaches(context), context);
            ReflectionUtils.setField(resolver, metadata, observed);
        }
        return super.put(operation, metadata);
    }
}
