package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.LockClient;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys that one transaction locks, and the state to cache for them when it has committed. Confined to the session's thread. */
final class LockedEntries {
    /** A region remembers no more. */
    private static final int MAX_VERSIONS = 10_000;

    private final Map<LockTarget, Optional<Bytes>> fills = new LinkedHashMap<>();

    /** The state of entities that the transaction inserted, then refreshed, and has not changed since. */
    private final Map<LockTarget, Bytes> refreshed = new HashMap<>();

    /** The state that the last statement wrote, where the application can edit Hibernate's copy. */
    private final Map<LockTarget, Bytes> flushed = new HashMap<>();

    /** The lowest row version that a load can show after the commit. */
    private final Map<LockTarget, Long> versions = new HashMap<>();

    /** The roles whose rows may differ from the state that Hibernate reports as written. */
    private final Set<RoleHandle> withoutFills = new HashSet<>();

    /** The same holds for this many keys, in the order in which they were locked. */
    private int discarded;

    private boolean acceptsFills = true;

    /** Returns whether the key is new. */
    boolean add(LockTarget target) {
        refreshed.remove(target);
        flushed.remove(target);
        return fills.putIfAbsent(target, Optional.empty()) == null;
    }

    void remove(LockTarget target) {
        fills.remove(target);
    }

    void removeAll(Set<RoleHandle> roles) {
        fills.keySet().removeIf(target -> roles.contains(target.role()));
        versions.keySet().retainAll(fills.keySet());
    }

    boolean contains(LockTarget target) {
        return fills.containsKey(target);
    }

    boolean isEmpty() {
        return fills.isEmpty();
    }

    Set<LockTarget> keys() {
        return fills.keySet();
    }

    /** Replaces the state of a locked key, and returns whether there is one now. */
    boolean fill(LockTarget target, @Nullable Bytes value) {
        Bytes last = acceptsFills ? refreshed.getOrDefault(target, value) : null;
        return fills.replace(target, Optional.ofNullable(last)) != null && last != null;
    }

    void recordRefresh(LockTarget target, Bytes value) {
        if (contains(target)) {
            refreshed.put(target, value);
        }
    }

    void recordFlush(LockTarget target, Bytes value) {
        if (contains(target)) {
            flushed.put(target, value);
        }
    }

    boolean wasFlushed(LockTarget target, Bytes value) {
        return Objects.equals(value, flushed.get(target));
    }

    void recordVersion(LockTarget target, long rowVersion) {
        if (versions.size() < MAX_VERSIONS || versions.containsKey(target)) {
            versions.put(target, rowVersion);
        }
    }

    void discardFills(RoleHandle role) {
        withoutFills.add(role);
    }

    /** Keeps the transaction from caching anything that it has written or will write. */
    void stopFilling() {
        if (acceptsFills) {
            acceptsFills = false;
            fills.replaceAll((target, value) -> Optional.empty());
            refreshed.clear();
            flushed.clear();
        }
    }

    boolean acceptsFills() {
        return acceptsFills;
    }

    void discardFillsSoFar() {
        discarded = fills.size();
    }

    List<LockClient.WrittenValue> writtenValues() {
        List<LockClient.WrittenValue> written = new ArrayList<>();
        fills.entrySet().stream().skip(discarded).forEach(each -> {
            LockTarget target = each.getKey();
            if (target.region().isOpen() && !withoutFills.contains(target.role())) {
                each.getValue()
                        .ifPresent(value -> written.add(new LockClient.WrittenValue(
                                target.region(),
                                new SoftLockCommand.Fill(target.region().slot(target.key()), value))));
            }
        });
        return written;
    }

    Map<Slot, Long> writtenVersions() {
        Map<Slot, Long> written = new LinkedHashMap<>();
        fills.keySet().stream().skip(discarded).forEach(target -> {
            Long version = versions.get(target);
            if (version != null && target.region().isOpen()) {
                written.put(target.region().slot(target.key()), version);
            }
        });
        return written;
    }

    void clear() {
        fills.clear();
        refreshed.clear();
        flushed.clear();
        versions.clear();
        withoutFills.clear();
        discarded = 0;
        acceptsFills = true;
    }
}
