package io.concordcache.spring.cache;

import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueRetrievalException;

/** Keeps the result of a value loader, so that it does not run again when its cache fails afterwards. Thread-safe. */
final class MemoizedLoader {
    private final Object key;
    private final Callable<?> loader;
    private final BooleanSupplier isRolledBack;
    private volatile boolean hasValue;
    private volatile @Nullable Object value;

    /** @param isRolledBack tells afterwards whether the value is from a transaction that did not commit */
    MemoizedLoader(Object key, Callable<?> loader, BooleanSupplier isRolledBack) {
        this.isRolledBack = isRolledBack;
        this.key = key;
        this.loader = loader;
    }

    boolean isRolledBack() {
        return isRolledBack.getAsBoolean();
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

    private @Nullable Object load() {
        try {
            return loader.call();
        } catch (Exception e) {
            throw new ValueRetrievalException(key, loader, e);
        }
    }
}
