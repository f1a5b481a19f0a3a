package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * The caller's decision about an entry.
 *
 * @param mutation null to leave the entry unchanged
 * @param isLoad whether the mutation only caches a value read elsewhere, so that the result is valid without it
 * @param writer run once by {@link WriteThrough} before the mutation; null for none
 */
record Decision<R>(
        @Nullable Mutation mutation,
        R result,
        boolean isLoad,
        @Nullable Runnable writer) {
    Decision(@Nullable Mutation mutation, R result) {
        this(mutation, result, false, null);
    }

    static <R> Decision<R> leave(R result) {
        return new Decision<>(null, result);
    }
}
