package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.LockBuilder;
import io.concordcache.hibernate.store.LockClient;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.UnlockScope;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;

/** The keys and roles to lock with one command, and the checks that it makes first. */
record LockRequest(List<LockTarget> keys, Map<RoleHandle, RoleLock> roleLocks, List<ConflictCheck> checks) {
    /** Returns all roles in which something is locked. */
    Set<RoleHandle> roles() {
        Set<RoleHandle> roles = new LinkedHashSet<>(roleLocks.keySet());
        keys.forEach(target -> roles.add(target.role()));
        return roles;
    }

    boolean hasOnlyKeys() {
        return roleLocks.isEmpty() && checks.isEmpty();
    }

    /** Returns the query spaces, whose timestamps the unlock advances. */
    List<Slot> marks() {
        List<Slot> marks = new ArrayList<>();
        for (LockTarget key : keys) {
            if (key.region().isTimestamps() && key.region().isOpen()) {
                marks.add(key.slot());
            }
        }
        return marks;
    }

    /** Returns what the unlock of this request releases, if it caches these values. */
    UnlockScope scopeOfUnlock(List<LockClient.WrittenValue> written) {
        Set<Slot> released = new HashSet<>();
        written.forEach(each -> released.add(each.fill().slot()));
        Set<RoleHandle> unfilled = new HashSet<>(roleLocks.keySet());
        for (LockTarget key : keys) {
            if (key.region().isOpen() && released.add(key.slot())) {
                unfilled.add(key.role());
            }
        }
        return new UnlockScope(released, UnlockScope.namesOf(roleLocks.keySet()), UnlockScope.namesOf(unfilled));
    }

    /** Splits the keys. The last request has the rest. */
    List<LockRequest> split(int maxKeys) {
        List<LockRequest> parts = new ArrayList<>();
        int from = 0;
        for (; keys.size() - from > maxKeys; from += maxKeys) {
            parts.add(new LockRequest(keys.subList(from, from + maxKeys), Map.of(), List.of()));
        }
        parts.add(new LockRequest(keys.subList(from, keys.size()), roleLocks, checks));
        return parts;
    }

    Set<RegionHandle> regions() {
        Set<RegionHandle> regions = new LinkedHashSet<>();
        roleLocks.keySet().forEach(role -> regions.add(role.region()));
        keys.forEach(key -> regions.add(key.region()));
        checks.forEach(check -> regions.add(check.role().region()));
        return regions;
    }

    /**
     * Acquires the locks, and returns the checks that have failed or could not be made.
     *
     * @param givesUp whether to do without the store now
     * @param onCoarsened receives the roles that had to be locked as a whole
     * @throws CacheException if the transaction must be rolled back
     * @throws StoreException if the store does not acknowledge the lock
     */
    List<ConflictCheck> acquire(
            StoreConnection store, LockId id, BooleanSupplier givesUp, Consumer<RoleHandle> onCoarsened) {
        if (givesUp.getAsBoolean()) {
            throw new StoreUnavailableException("not locked: the store does not respond");
        }
        BitSet failed = new BitSet();
        if (tryLock(store, id, givesUp, failed)) {
            return failed.isEmpty()
                    ? List.of()
                    : failed.stream().mapToObj(checks::get).toList();
        }
        // A role's name alone may exceed the limit on keys.
        LockRequest byRole = byRole();
        if (byRole.tryLock(store, id, givesUp, failed)
                || coarsened(role -> RoleHandle.ofRegion(role.region())).tryLock(store, id, givesUp, failed)) {
            byRole.roleLocks.keySet().forEach(onCoarsened);
            return checks;
        }
        throw new CacheException("this transaction's changes are too large for one soft lock, in the regions "
                + regions().stream().map(RegionHandle::getName).toList());
    }

    /** Returns false if the keys are too large or too many. */
    private boolean tryLock(StoreConnection store, LockId id, BooleanSupplier givesUp, BitSet failed) {
        LockClient.LockResult locked = send(store, id, givesUp, failed);
        if (locked == LockClient.LockResult.NO_REGION) {
            regions().forEach(RegionHandle::reopen);
            locked = send(store, id, givesUp, failed);
        }
        return switch (locked) {
            case YES -> true;
            case TOO_LARGE -> false;
            case NO_REGION ->
                throw new CacheException(
                        "a region was destroyed while this transaction was writing to it; retry the transaction");
        };
    }

    LockRequest byRole() {
        return coarsened(role -> role);
    }

    /** Query spaces are few, and keep their own locks. */
    private LockRequest coarsened(UnaryOperator<RoleHandle> scope) {
        Map<RoleHandle, RoleLock> all = new LinkedHashMap<>();
        roles().stream()
                .filter(role -> !role.region().isTimestamps())
                .forEach(role -> all.put(scope.apply(role), RoleLock.ALL));
        return new LockRequest(
                keys.stream().filter(target -> target.region().isTimestamps()).toList(), all, List.of());
    }

    private LockClient.LockResult send(StoreConnection store, LockId id, BooleanSupplier givesUp, BitSet failed) {

        LockBuilder builder = new LockBuilder();
        List<Slot> slots = keys.stream().map(LockTarget::slot).toList();
        slots.forEach(builder::addKey);
        store.loads().discard(slots);
        roleLocks.forEach((role, lock) -> builder.addRole(role.region().cacheId(), role, lock));
        failed.clear(0, checks.size());
        return store.locks()
                .lock(
                        builder.build(
                                id,
                                store.locks().timeoutMillis(),
                                checks.isEmpty()
                                        ? List.of()
                                        : checks.stream()
                                                .map(ConflictCheck::toCommand)
                                                .toList()),
                        failed,
                        givesUp);
    }

    List<Outbox.Item> toOutboxItems() {
        return Stream.concat(
                        keys.stream().map(target -> new Outbox.Item(target.role(), target.key())),
                        roleLocks.keySet().stream().map(role -> new Outbox.Item(role, null)))
                .toList();
    }
}
