package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.event.CompletionQueue;
import io.concordcache.hibernate.store.RoleHandle;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** Bounds what a transaction of any size keeps for the cache (ADR 48). Confined to the session's thread. */
final class BatchLimiter {
    /** With more keys, a transaction locks roles instead. */
    static final int MAX_KEYS = 50_000;

    /** A role with fewer keys, such as that of a job's status, keeps its other entries. */
    private static final int FEW_KEYS = 1_000;

    /** Hibernate also keeps callbacks for writes that add no key. An insert and an update of each key stay below this. */
    private static final int MAX_CALLBACKS = 2 * MAX_KEYS;

    private static final int WRITES_PER_CHECK = 1_000;

    private final SharedSessionContractImplementor session;
    private final LockedEntries entries;
    private Set<RoleHandle> escalated = Set.of();
    private int countedKeys;
    private int writesUntilCheck = MAX_KEYS;

    BatchLimiter(SharedSessionContractImplementor session, LockedEntries entries) {
        this.session = session;
        this.entries = entries;
    }

    /** Returns the roles that are locked instead of their keys. */
    Set<RoleHandle> escalated() {
        return escalated;
    }

    /** Also counts the keys of the transaction's other sessions, as they had them at their last call. */
    boolean hasTooManyKeys(SharedTransaction<?> transaction) {
        int total = transaction.addKeys(entries.keys().size() - countedKeys);
        countedKeys = entries.keys().size();
        return total > MAX_KEYS && countedKeys > 0;
    }

    /** Replaces the keys of the larger roles. If {@code lockRole} throws, all keys remain. */
    void escalate(Consumer<RoleHandle> lockRole) {
        Map<RoleHandle, Long> counts = entries.keys().stream()
                .collect(Collectors.groupingBy(LockTarget::role, LinkedHashMap::new, Collectors.counting()));
        long few = Math.min(FEW_KEYS, entries.keys().size() / counts.size());
        counts.values().removeIf(count -> count < few);
        counts.keySet().forEach(lockRole);
        escalated = Stream.concat(escalated.stream(), counts.keySet().stream()).collect(Collectors.toSet());
        entries.stopFilling();
        entries.removeAll(escalated);
        writesUntilCheck = 0;
    }

    /** Counts a write. Returns true if Hibernate's callbacks were dropped, after which no session of the transaction may cache what it wrote. */
    boolean dropCallbacksIfDue() {
        if (--writesUntilCheck > 0) {
            return false;
        }
        CompletionQueue queue = new CompletionQueue(session);
        boolean isDue = !entries.acceptsFills() || Math.max(queue.size(), queue.insertedRows()) > MAX_CALLBACKS;
        if (isDue) {
            queue.removeCacheCallbacks();
        }
        // The application's own callbacks remain, and each check passes over them.
        writesUntilCheck = Math.max(WRITES_PER_CHECK, queue.size() / 4);
        return isDue;
    }

    void reset() {
        countedKeys = 0;
        escalated = Set.of();
        writesUntilCheck = MAX_KEYS;
    }
}
