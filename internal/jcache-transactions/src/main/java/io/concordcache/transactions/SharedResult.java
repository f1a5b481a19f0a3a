package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of one call, for those that have waited for it and do not find it in the cache. Thread-safe. */
public final class SharedResult {
    private final Object value;
    private final @Nullable Supplier<@Nullable Object> copies;

    /** Call before the first caller gets the value. */
    SharedResult(Object value, CacheAccess access) {
        this.value = value;
        this.copies = access.copies(value);
    }

    /** Returns the value as its method returned it; null if it is mutable and cannot be copied. */
    public @Nullable Object copy() {
        return copies == null ? null : copies.get();
    }

    /** For an asynchronous waiter, which can no longer run the method with its caller's context. */
    public Object copyOrOriginal() {
        Object copy = copy();
        return copy == null ? value : copy;
    }
}
