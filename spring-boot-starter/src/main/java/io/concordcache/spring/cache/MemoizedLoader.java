package io.concordcache.spring.cache;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueRetrievalException;

/** Keeps the result of a value loader, so that it does not run again when its cache fails afterwards. Thread-safe. */
final class MemoizedLoader {
    private final Object key;
    private final Callable<?> loader;
    private volatile boolean hasValue;
    private volatile @Nullable Object value;

    MemoizedLoader(Object key, Callable<?> loader) {
        this.key = key;
        this.loader = loader;
    }

    boolean hasValue() {
        return hasValue;
    }

    /** @throws ValueRetrievalException with what the loader threw */
    @Nullable
    Object get() {
        if (!hasValue) {
            value = load();
            hasValue = true;
        }
        return value;
    }

    /** Runs the loader in any case, as a refresh does. */
    @Nullable
    Object load() {
        try {
            return loader.call();
        } catch (Exception e) {
            throw failure(e);
        }
    }

    ValueRetrievalException failure(@Nullable Throwable cause) {
        return new ValueRetrievalException(key, loader, cause);
    }
}
