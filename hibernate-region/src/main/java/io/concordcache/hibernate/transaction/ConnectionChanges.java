package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.raft.core.value.Bytes;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** What some JDBC statements have changed in the cache of one session factory. Its size is bounded. Thread-safe. */
public final class ConnectionChanges implements ChangeSink {
    /** Beyond this number, a further key stands for its role. */
    private static final int MAX_KEYS = 10_000;

    /** Beyond this number, the query spaces of a table replace its guards. */
    private static final int MAX_GUARDS = 1_000;

    private final Set<LockTarget> keys = ConcurrentHashMap.newKeySet(2);
    private final Set<RoleHandle> roles = ConcurrentHashMap.newKeySet(1);

    /** The query spaces in whose place it has guards. */
    private final Set<Bytes> guarded = ConcurrentHashMap.newKeySet(1);

    private final AtomicInteger guardCount = new AtomicInteger();

    /** The role of the query spaces; null until a guard is added. */
    private volatile @Nullable RoleHandle timestamps;

    private final Set<RoleHandle> inserted = ConcurrentHashMap.newKeySet(1);
    private final WriteTrace trace = new WriteTrace();

    /** Names the statement whose changes are added next; null if it is unknown. */
    public void setStatement(@Nullable String sql) {
        trace.setStatement(sql);
    }

    WriteTrace trace() {
        return trace;
    }

    @Override
    public void addKey(RoleHandle role, Bytes key) {
        guarded.addAll(role.guardedSpaces());
        if (keys.size() < MAX_KEYS || role.region().isTimestamps() || key.equals(role.marker())) {
            LockTarget target = new LockTarget(role, key);
            keys.add(target);
            trace.add(target);
        } else if (!covers(role, key)) {
            addRole(role);
        }
    }

    @Override
    public void addGuards(RoleHandle role, Collection<Bytes> guards, RoleHandle timestamps) {
        this.timestamps = timestamps;
        List<Bytes> spaces = role.guardedSpaces();
        if (spaces.stream().allMatch(space -> keys.contains(new LockTarget(timestamps, space)))) {
            return;
        }
        for (Bytes guard : guards) {
            if (keys.contains(new LockTarget(role, guard))) {
                continue;
            }
            if (guardCount.incrementAndGet() > MAX_GUARDS || keys.size() >= MAX_KEYS) {
                spaces.forEach(space -> addKey(timestamps, space));
                keys.removeIf(each -> each.role().equals(role));
                return;
            }
            addKey(role, guard);
        }
    }

    @Override
    public void addRole(RoleHandle role) {
        trace.add(role, RoleLock.ALL);
        if (roles.add(role)) {
            guarded.addAll(role.guardedSpaces());
            Bytes marker = role.marker();
            keys.removeIf(each -> each.role().equals(role) && !each.key().equals(marker));
        }
    }

    @Override
    public void addInsert(RoleHandle role) {
        inserted.add(role);
    }

    public void addAll(ConnectionChanges more) {
        more.roles.forEach(this::addRole);
        for (LockTarget each : more.keys) {
            if (!each.role().guardedSpaces().isEmpty() && more.timestamps instanceof RoleHandle spaces) {
                addGuards(each.role(), List.of(each.key()), spaces);
            } else {
                addKey(each.role(), each.key());
            }
        }
        inserted.addAll(more.inserted);
        trace.addAll(more.trace);
    }

    public boolean isEmpty() {
        return !needsLock() && inserted.isEmpty();
    }

    /** Returns whether there is anything to lock. */
    public boolean needsLock() {
        return !keys.isEmpty() || !roles.isEmpty();
    }

    /** Includes the roles of which only some keys have changed. */
    public Set<RoleHandle> affectedRoles() {
        return toRequest().roles();
    }

    boolean covers(RoleHandle role, Bytes key) {
        return (role.region().isTimestamps() && guarded.contains(key))
                || (!roles.isEmpty() && roles.contains(role))
                || (!keys.isEmpty() && keys.contains(new LockTarget(role, key)));
    }

    boolean hasInserts(RoleHandle role) {
        return inserted.contains(role);
    }

    LockRequest toRequest() {
        Map<RoleHandle, RoleLock> whole = new LinkedHashMap<>();
        roles.forEach(role -> whole.put(role, RoleLock.ALL));
        return new LockRequest(List.copyOf(keys), whole, List.of());
    }
}
