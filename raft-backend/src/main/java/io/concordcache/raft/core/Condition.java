package io.concordcache.raft.core;

import org.jspecify.annotations.Nullable;

/** When a {@link Mutation} may happen, judged by the live entry of the key. */
public sealed interface Condition {
    Condition ANY = new Any();
    Condition ABSENT = new Absent();
    Condition PRESENT = new Present();

    boolean holds(@Nullable Entry current);

    record Any() implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return true;
        }
    }

    record Absent() implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null;
        }
    }

    record Present() implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current != null;
        }
    }

    /**
     * The key has no entry, and has not been written, removed or cleared after this stamp. It guards a value that was read from
     * elsewhere, and needs {@link FeatureLevel#GUARDED_LOADS}. {@link #holds} judges the entry only; the cache judges the past.
     * With a {@link Mutation.Touch} it is a mere check, which keeps the lock of the key.
     *
     * @param stamp one that had been applied before the value was read
     */
    record AbsentSince(long stamp) implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null;
        }
    }

    /** As {@link AbsentSince} for a load that may replace an entry: one that was written by this stamp does not count. */
    record UnwrittenSince(long stamp) implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null || current.version() <= stamp;
        }
    }

    /**
     * Nobody has changed the value since it was read with this version. In what a client sends it may be one that is not known
     * yet: see {@link #ofCommandBefore}.
     */
    record VersionIs(long version) implements Condition {
        /**
         * The version of what the command stores that stands so many places before this one in the same log entry. The leader
         * puts the version itself there ({@link Forecast}); one that does not lets the condition fail.
         */
        public static VersionIs ofCommandBefore(int places) {
            return new VersionIs(-places);
        }

        /** As in {@link #ofCommandBefore}; 0 if the version is known. */
        int placesBefore() {
            return version < 0 && version >= -Integer.MAX_VALUE ? (int) -version : 0;
        }

        @Override
        public boolean holds(@Nullable Entry current) {
            return current != null && current.version() == version;
        }
    }
}
