package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Bytes;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A transaction's reliance on standing locks, in place of a soft lock of its own (ADR 56). Like that lock, it is not released after an unknown outcome. */
final class StandingClaim {
    private final StoreConnection store;
    private final List<LockTarget> spaces;
    private final BooleanSupplier end;

    private StandingClaim(StoreConnection store, List<LockTarget> spaces, BooleanSupplier end) {
        this.store = store;
        this.spaces = spaces;
        this.end = end;
    }

    /** Returns null if the request must be sent. */
    static @Nullable StandingClaim tryAcquire(StoreConnection store, LockRequest request) {
        if (store.standing().isAttached()) {
            store.standing().onCommit(coveringSpaces(request));
        }
        BooleanSupplier end = isEligible(store, request) ? store.standing().claim(keysOf(request)) : null;
        return end == null ? null : new StandingClaim(store, List.copyOf(request.keys()), end);
    }

    /**
     * Returns the query spaces whose locks would make the request unnecessary, or none if it needs more. Writers lock a space in place of its guards once
     * it has been announced.
     */
    private static Set<Bytes> coveringSpaces(LockRequest request) {
        if (!request.roleLocks().isEmpty()
                || !request.checks().stream().map(ConflictCheck::role).allMatch(RoleHandle::isOfQueries)) {
            return Set.of();
        }
        Set<Bytes> all = new HashSet<>();
        for (LockTarget key : request.keys()) {
            if (!key.role().isOfQueries()) {
                return Set.of();
            }
            all.addAll(
                    key.region().isTimestamps()
                            ? List.of(key.key())
                            : key.role().guardedSpaces());
        }
        return all;
    }

    /** Returns whether {@link #tryAcquire} would succeed now. */
    static boolean isAvailable(StoreConnection store, LockRequest request) {
        return isEligible(store, request) && store.standing().cover(keysOf(request));
    }

    private static boolean isEligible(StoreConnection store, LockRequest request) {
        return store.standing().isAttached()
                && request.hasOnlyKeys()
                && !request.keys().isEmpty()
                && request.keys().stream().allMatch(key -> key.region().isTimestamps());
    }

    private static List<Bytes> keysOf(LockRequest request) {
        return request.keys().stream().map(LockTarget::key).toList();
    }

    /** Returns a request that also locks the claimed spaces, so that it can {@linkplain #abandon replace} this claim. */
    LockRequest addTo(LockRequest request) {
        Set<LockTarget> keys = new LinkedHashSet<>(spaces);
        keys.addAll(request.keys());
        return new LockRequest(List.copyOf(keys), request.roleLocks(), request.checks());
    }

    void abandon() {
        var _ = end.getAsBoolean();
    }

    /** Follows the end of the database transaction. Waits for the store only if the standing locks may not have lasted until now. */
    void release() {
        if (!end.getAsBoolean()) {
            new RepairLock(store, new LockRequest(spaces, Map.of(), List.of()), true)
                    .invalidate(store.lease()::bypassesStore);
        }
    }
}
