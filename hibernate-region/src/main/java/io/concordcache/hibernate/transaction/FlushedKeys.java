package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The keys that this node's open transactions have changed, and will lock at their commit. Only a hint. Thread-safe. */
public final class FlushedKeys {
    /** One transaction. Confined to its thread. */
    final class Writer {
        private final long beganNanos = System.nanoTime();
        private final Set<LockTarget> own = new HashSet<>();

        void add(LockTarget changed) {
            LockTarget key = own.size() < BatchLimiter.MAX_KEYS ? changed : allOf(changed.role());
            if (!equals(keys.put(key, this))) {
                own.add(key);
            }
        }

        void close() {
            own.forEach(key -> keys.remove(key, this));
        }
    }

    private final Map<LockTarget, Writer> keys = new ConcurrentHashMap<>();
    private final long timeoutNanos;

    /** @param timeout after which a transaction counts as abandoned */
    public FlushedKeys(Duration timeout) {
        timeoutNanos = timeout.toNanos();
    }

    static LockTarget allOf(RoleHandle role) {
        return new LockTarget(role, Bytes.EMPTY);
    }

    Writer newWriter() {
        return new Writer();
    }

    boolean covers(RoleHandle role, Bytes key) {
        return !keys.isEmpty() && (contains(new LockTarget(role, key)) || contains(allOf(role)));
    }

    private boolean contains(LockTarget key) {
        return keys.computeIfPresent(
                        key, (same, writer) -> System.nanoTime() - writer.beganNanos < timeoutNanos ? writer : null)
                != null;
    }
}
