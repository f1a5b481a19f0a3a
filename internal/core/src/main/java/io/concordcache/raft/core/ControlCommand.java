package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command about a Raft group as a whole: its caches, clock, sessions, read leases and feature level. */
public sealed interface ControlCommand extends Command {

    /** Creates a cache. Fails if the name is in use; {@code beforeVersion} is then the id of the existing cache. */
    record CreateCache(CacheDefinition definition) implements ControlCommand {
        @Override
        public int level() {
            return definition.isPartitioned() ? FeatureLevel.PARTITIONED_CACHES : FeatureLevel.INITIAL;
        }

        @Override
        public void needs(Needs needs) {
            String amended = Amendment.of(definition);
            needs.role(Role.ADMIN, amended == null ? definition.name() : amended);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.create(definition, stamp));
        }
    }

    /** Destroys a cache and its entries. */
    record DestroyCache(long cacheId) implements ControlCommand {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.ADMIN, cacheId);
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.destroy(cacheId, stamp, changes));
        }

        @Override
        public void touches(Touched touched) {
            touched.cache(cacheId);
            touched.cache(Partition.idOf(cacheId)); // if it is partitioned
        }
    }

    /** Only advances the replicated clock, which expires the entries that are due. From {@link FeatureLevel#ANNOTATION_LOCKS}, the {@code afterVersion} is its timestamp. */
    record Tick() implements ControlCommand {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(new Outcome(
                    Outcome.Status.HELD, 0, null, state.level() < FeatureLevel.ANNOTATION_LOCKS ? 0 : stamp));
        }
    }

    /**
     * Opens a session (Raft dissertation, 6.3), whose id is the {@code afterVersion}, see {@link ClientId#of}. A
     * duplicate opens a second session, which expires like any idle one.
     */
    record Register() implements ControlCommand {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.register(stamp));
        }
    }

    /**
     * Grants or renews a member's read lease, counted from when the member sent this command. During the lease the
     * member serves linearizable reads from its own replica, and writes wait for it.
     *
     * <p>The command changes no replicated state. Each member tracks the leases by its own clock.
     *
     * @param holder the member's id; see {@link #release} for an exception
     * @param nonce chosen by the holder to recognize its own command when it applies it, and to name it in a release
     * @param millis the duration in elapsed time; 0 in a release
     */
    record RenewLease(String holder, long nonce, long millis) implements ControlCommand {
        /** No member's id begins with it. */
        private static final String RELEASE_PREFIX = "=";

        public RenewLease {
            if (millis < 0) {
                throw new IllegalArgumentException("lease duration must not be negative: " + millis + " ms");
            }
        }

        /**
         * Returns the command that ends the grant with this nonce. It has a prefix before the member's id, because release 0.7.0 would
         * otherwise end whatever lease the member holds when the command arrives.
         */
        public static RenewLease release(String member, long nonce) {
            return new RenewLease(RELEASE_PREFIX + member, nonce, 0);
        }

        /** Returns the member whose grant this command ends, or null. A release by 0.7.0 names no grant, and ends none. */
        public @Nullable String releasedHolder() {
            return millis == 0 && holder.startsWith(RELEASE_PREFIX) ? holder.substring(RELEASE_PREFIX.length()) : null;
        }

        @Override
        public void needs(Needs needs) {
            needs.membership();
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(new Outcome(Outcome.Status.HELD, 0, null, 0));
        }
    }

    /**
     * Raises the {@link FeatureLevel}; fails if it is already that high. Only the leader appends it, after querying all
     * members.
     *
     * @param target from 2 to {@link FeatureLevel#LATEST}
     */
    record SetLevel(int target) implements ControlCommand {
        public SetLevel {
            if (target <= FeatureLevel.INITIAL || target > FeatureLevel.LATEST) {
                throw new IllegalArgumentException("feature level " + target + "; this release can raise it to "
                        + FeatureLevel.LATEST + " at most");
            }
        }

        @Override
        public void needs(Needs needs) {
            needs.membership();
        }

        /** From {@link FeatureLevel#QUERY_GUARDS} on, members refuse reads that near caches may hold. */
        @Override
        public boolean mayChangeAnyRead() {
            return target >= FeatureLevel.QUERY_GUARDS;
        }

        @Override
        public List<Outcome> applyTo(CacheState state, long stamp, List<Change> changes) {
            return List.of(state.raiseLevel(target, stamp));
        }
    }
}
