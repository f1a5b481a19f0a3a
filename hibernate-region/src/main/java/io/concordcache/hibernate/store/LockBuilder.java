package io.concordcache.hibernate.store;

import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Builds one soft lock command. */
public final class LockBuilder {
    private final Set<Slot> slots = new LinkedHashSet<>();
    private final Set<Long> caches = new LinkedHashSet<>();
    private final List<PrefixLock> prefixes = new ArrayList<>();

    public void addKey(Slot slot) {
        slots.add(slot);
    }

    void addCache(long cacheId) {
        caches.add(cacheId);
    }

    public void addRole(long cacheId, RoleHandle role, RoleLock lock) {
        if (lock.isAll() && role.isAlone()) {
            caches.add(cacheId);
            return;
        }
        prefixes.add(new PrefixLock(cacheId, role.prefix(), lock.since(), List.copyOf(lock.ids())));
        if (lock.isAll()) {
            slots.add(new Slot(cacheId, role.marker()));
        }
    }

    boolean isEmpty() {
        return slots.isEmpty() && caches.isEmpty() && prefixes.isEmpty();
    }

    public SoftLockCommand.SoftLock build(LockId id, long timeoutMillis, List<WriteCheck> checks) {
        return new SoftLockCommand.SoftLock(
                id,
                timeoutMillis,
                caches.isEmpty()
                        ? List.copyOf(slots)
                        : slots.stream()
                                .filter(slot -> !caches.contains(slot.cacheId()))
                                .toList(),
                List.copyOf(caches),
                prefixes,
                checks);
    }
}
