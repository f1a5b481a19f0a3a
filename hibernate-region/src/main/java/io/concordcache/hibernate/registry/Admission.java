package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.database.DatabaseProbe;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.mapping.ViewGraph;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A session factory's profile, which grows with what it learns of the schema, and the part of it that all writers know. Thread-safe. */
final class Admission {
    private record Sources(ViewGraph views, @Nullable DatabaseSchema schema) {}

    private record State(Set<Target> denied, long untilNanos) {}

    private final RegionContext context;
    private final DatabaseProbe database;
    private volatile @Nullable Sources sources;
    private volatile Profile profile = Profile.EMPTY;
    private volatile State state = new State(Set.of(), LeaseClock.nanos());

    /** Guarded by this. */
    private Profile granted = Profile.EMPTY;

    Admission(RegionContext context) {
        this.context = context;
        database = context.database();
    }

    Profile profile() {
        return profile;
    }

    /** Follows the schema, and returns whether there is more to declare, because the profile has grown or the schema is known at last. */
    boolean refresh() {
        return !isCurrent() && analyze();
    }

    @SuppressWarnings("ReferenceEquality") // both are replaced when they change
    private boolean isCurrent() {
        Sources known = sources;
        return known != null && known.views == database.views() && known.schema == database.schema();
    }

    private synchronized boolean analyze() {
        if (isCurrent()) {
            return false;
        }
        Sources read = new Sources(database.views(), database.schema());
        Sources earlier = sources;
        Profile before = profile;
        profile = before.plus(ProfileAnalyzer.analyze(context));
        publish(state.untilNanos);
        sources = read;
        return !profile.equals(before) || (earlier != null && earlier.schema == null);
    }

    synchronized void grant(Profile known, long untilNanos) {
        granted = known;
        publish(untilNanos);
    }

    private void publish(long untilNanos) {
        state = new State(profile.minus(granted).targets(), untilNanos);
    }

    /** Returns whether every target is allowed. */
    boolean isComplete() {
        State now = state;
        return now.denied.isEmpty() && isValid(now);
    }

    boolean allows(Target target) {
        State now = state;
        return !now.denied.contains(target) && isValid(now);
    }

    private static boolean isValid(State state) {
        return LeaseClock.nanos() - state.untilNanos < 0;
    }
}
