package io.concordcache.hibernate.region;

import io.concordcache.hibernate.compat.connection.WorkObserver;
import io.concordcache.hibernate.config.SqlChangeSettings;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Sends reads to the database, unless this node has recently checked it, and has applied the changes of watched tables by plain SQL. Thread-safe. */
public final class FreshnessGate {
    /** Knows the plain SQL of a session's transaction, and that of this node which no poll has seen. A reader is a role, or a query space without a key. */
    public interface OwnChanges {
        /** Records that the application takes the session's connection. */
        void onExposure();

        boolean allowsHit(Object reader, @Nullable Bytes key);

        boolean allowsLoad(Object reader, @Nullable Bytes key);
    }

    /** @param denied roles and query spaces */
    private record Poll(long beganNanos, Set<Object> denied) {}

    /** @param readers roles and query spaces */
    private record Scope(Set<String> tables, Set<Object> readers, boolean hasTenants) {}

    private final boolean isEnabled;
    private final long maxStalenessNanos;
    private volatile @Nullable Scope scope;
    private volatile @Nullable Poll lastPoll;
    private volatile BooleanSupplier check = () -> false;
    private volatile BooleanSupplier ownWrites = () -> true;

    public FreshnessGate(SqlChangeSettings settings) {
        isEnabled = settings.isEnabled();
        maxStalenessNanos = settings.maxStaleness().toNanos();
    }

    /** Connects the database check, which may block briefly. Until then, all reads are denied. */
    public void requireCheck(BooleanSupplier allowsHits) {
        check = allowsHits;
    }

    /** Connects the test of whether the cache sees all writes of its own application. */
    public void requireOwnWrites(BooleanSupplier areSeen) {
        ownWrites = areSeen;
    }

    /** Without them, no value may be stored either, because other instances would hit it. */
    boolean seesOwnWrites() {
        return ownWrites.getAsBoolean();
    }

    /**
     * Limits the check to the readers of some tables. Until then, all reads are denied.
     *
     * @param readers roles and query spaces
     * @param hasTenants whether invalidations reach keys that contain a tenant
     */
    public void watch(Set<String> tables, Set<Object> readers, boolean hasTenants) {
        scope = new Scope(tables, readers, hasTenants);
    }

    /**
     * Records that all changes committed before this time of the {@link LeaseClock} are invalidated.
     *
     * @param denied the roles and query spaces whose changes may not have been recorded
     */
    public void recordPoll(long beganNanos, Set<Object> denied) {
        lastPoll = new Poll(beganNanos, denied);
    }

    public boolean watches(Role role) {
        return isWatched(role);
    }

    /** Returns whether a role or a query space is watched. */
    public boolean isWatched(Object reader) {
        Scope watched = scope;
        return watched == null ? isEnabled : watched.readers.contains(reader);
    }

    /** Must be called before the store is read. */
    public boolean allows(Role role, boolean keyHasTenant) {
        return check.getAsBoolean() && pollsAllow(role, keyHasTenant);
    }

    private boolean pollsAllow(Role role, boolean keyHasTenant) {
        Scope watched = scope;
        return watched == null
                ? !isEnabled
                : ((watched.hasTenants || !keyHasTenant) && isFresh(role)) || !watched.readers.contains(role);
    }

    /** Returns null if a hit is allowed. Must be called before the store is read. May run statements in the session's transaction. */
    public @Nullable MissReason bypassReason(Role role, Bytes key, SharedSessionContractImplementor session) {
        if (!check.getAsBoolean()) {
            return MissReason.BYPASSED_DATABASE_CHECK;
        }
        OwnChanges own = ownChanges(role, session);
        // In this order, because this node's commits are remembered only for the bound.
        return reasonOf(
                own == null || own.allowsHit(role, key), pollsAllow(role, session.getTenantIdentifierValue() != null));
    }

    /** Returns null if a hit is allowed. Must be called before the store is read. May run a statement in the session's transaction. */
    public @Nullable MissReason bypassReasonOfSpace(String space, SharedSessionContractImplementor session) {
        if (!check.getAsBoolean()) {
            return MissReason.BYPASSED_DATABASE_CHECK;
        }
        OwnChanges own = ownChanges(space, session);
        return reasonOf(own == null || own.allowsHit(space, null), allowsSpace(space));
    }

    private static @Nullable MissReason reasonOf(boolean ownChangesAllow, boolean pollsAllow) {
        if (!pollsAllow) {
            return MissReason.BYPASSED_SQL_CHANGES;
        }
        return ownChangesAllow ? null : MissReason.BYPASSED_OWN_WRITE;
    }

    /** Returns false if what the session has just loaded may show its own plain SQL. */
    public boolean allowsLoad(Role role, Bytes key, SharedSessionContractImplementor session) {
        OwnChanges own = ownChanges(role, session);
        return own == null || own.allowsLoad(role, key);
    }

    /** Returns false if the result that the session has just loaded may show its own plain SQL. */
    public boolean allowsLoadOfSpaces(Set<String> spaces, SharedSessionContractImplementor session) {
        return !isEnabled
                || spaces.stream().allMatch(space -> {
                    OwnChanges own = ownChanges(space, session);
                    return own == null || own.allowsLoad(space, null);
                });
    }

    /** Records that the application takes the session's connection. */
    public static void onExposure(SharedSessionContractImplementor session) {
        if (WorkObserver.listenerOf(session) instanceof OwnChanges own) {
            own.onExposure();
        }
    }

    private @Nullable OwnChanges ownChanges(Object reader, SharedSessionContractImplementor session) {
        Scope watched = scope;
        return watched != null
                        && watched.readers.contains(reader)
                        && WorkObserver.listenerOf(session) instanceof OwnChanges own
                ? own
                : null;
    }

    /** Denies a watched table under another spelling than the one that is invalidated. */
    private boolean allowsSpace(String space) {
        Scope watched = scope;
        if (watched == null) {
            return !isEnabled;
        }
        return watched.readers.contains(space) ? isFresh(space) : !watched.tables.contains(SqlNames.normalize(space));
    }

    /** Returns whether the changes of a watched role or query space that are older than the bound have been applied. */
    public boolean isFresh(Object reader) {
        Poll poll = lastPoll;
        return poll != null
                && LeaseClock.nanos() - poll.beganNanos <= maxStalenessNanos
                && (poll.denied.isEmpty() || !poll.denied.contains(reader));
    }
}
