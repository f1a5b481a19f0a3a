package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.TracedWrite;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells the regions which statement of a transaction has locked each key. Collects nothing while the {@link MissLog} is off. Races between threads only lose statements. */
public final class WriteTrace {
    private static final int MAX_KEYS = 10_000;
    private static final int MAX_SQL_LENGTH = 8_192;
    private static final String UNKNOWN = "";

    private record RoleWrite(RoleHandle role, boolean isAll) {}

    /** What has not been published, each with its statement. */
    private static final class Collected {
        final Map<LockTarget, String> keys = new ConcurrentHashMap<>();
        final Map<RoleWrite, String> roles = new ConcurrentHashMap<>();

        /** By the name of a role, the statement for the keys that are locked outside any. Unknown if the role has several. */
        final Map<String, String> ownStatements = new ConcurrentHashMap<>();

        final AtomicLong end = new AtomicLong(TracedWrite.IN_PROGRESS);
    }

    private volatile @Nullable Collected collected;
    private String statement = UNKNOWN;
    private boolean isIncomplete;

    private @Nullable Collected collecting() {
        Collected known = collected;
        if (!MissLog.isOn() || (known != null && known.keys.size() >= MAX_KEYS)) {
            isIncomplete = true;
            return null;
        }
        if (known == null) {
            known = new Collected();
            collected = known;
        }
        return known;
    }

    /**
     * Returns an action that attributes the locks of {@code locking} to a statement.
     *
     * @param writer the entity or collection that it writes, whose own key Hibernate locks at another time; null for any other statement
     */
    public Runnable during(@Nullable String writer, Supplier<String> sql, Runnable locking) {
        if (!MissLog.isOn()) {
            return locking;
        }
        return () -> {
            setStatement(sql.get());
            if (writer != null && collecting() instanceof Collected into) {
                into.ownStatements.merge(writer, statement, (one, other) -> one.equals(other) ? one : UNKNOWN);
            }
            try {
                locking.run();
            } finally {
                setStatement(null);
            }
        };
    }

    void setStatement(@Nullable String sql) {
        statement = sql == null || sql.length() > MAX_SQL_LENGTH ? UNKNOWN : sql;
    }

    void add(LockTarget key) {
        if (collecting() instanceof Collected into) {
            into.keys.merge(key, statement, WriteTrace::latest);
            if (!statement.isEmpty() && !key.region().isTimestamps()) {
                into.ownStatements.putIfAbsent(key.role().name(), statement);
            }
        }
    }

    void add(RoleHandle role, RoleLock extent) {
        if (collecting() instanceof Collected into) {
            into.roles.merge(new RoleWrite(role, extent.isAll()), statement, WriteTrace::latest);
        }
    }

    void addAll(WriteTrace more) {
        isIncomplete |= more.isIncomplete;
        if (more.collected instanceof Collected from && collecting() instanceof Collected into) {
            from.keys.forEach((key, sql) -> into.keys.merge(key, sql, WriteTrace::latest));
            from.roles.forEach((role, sql) -> into.roles.merge(role, sql, WriteTrace::latest));
        }
    }

    private static String latest(String earlier, String later) {
        return later.isEmpty() ? earlier : later;
    }

    /** Precedes the lock of what has been added since the last call. */
    void publish() {
        if (collected instanceof Collected from) {
            from.keys.forEach((key, sql) -> key.region().recordWrite(key.key(), writeOf(from, key.role(), sql)));
            from.roles.forEach((each, sql) ->
                    each.role.region().recordRoleWrite(each.role.prefix(), each.isAll, writeOf(from, each.role, sql)));
            from.keys.clear();
            from.roles.clear();
        }
    }

    private static TracedWrite writeOf(Collected from, RoleHandle role, String sql) {
        String text =
                sql.isEmpty() ? from.ownStatements.getOrDefault(role.name().split("##", -1)[0], UNKNOWN) : sql;
        return new TracedWrite(true, text.isEmpty() ? null : text, from.end);
    }

    /** Follows the unlock, which may still be on its way, or the end of a transaction without one. Prepares for the next transaction. */
    void end(StoreConnection store) {
        if (collected instanceof Collected ended) {
            store.locks().afterUnlocks(() -> ended.end.set(store.now()));
            collected = null;
        }
        if (isIncomplete) {
            store.onUntracedWrite();
            isIncomplete = false;
        }
    }
}
