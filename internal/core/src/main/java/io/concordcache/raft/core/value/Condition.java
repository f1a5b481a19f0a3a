package io.concordcache.raft.core.value;

import org.jspecify.annotations.Nullable;

/** The precondition of a {@link Mutation}, evaluated against the key's unexpired entry. */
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
     * Holds if the key has no entry and has not been written, removed or cleared after this timestamp. It guards a
     * loaded value, and needs {@link FeatureLevel#GUARDED_LOADS}. {@link #holds} checks only the entry; the cache
     * checks the write history. With a {@link Mutation.Touch} it is only a check, and does not release the key's lock.
     *
     * @param stamp a timestamp that had been applied before the value was loaded
     */
    record AbsentSince(long stamp) implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null;
        }
    }

    /** Like {@link AbsentSince}, for a load that may replace an entry written at or before this timestamp. */
    record UnwrittenSince(long stamp) implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null || current.version() <= stamp;
        }
    }

    /**
     * Holds if the key has no entry and the write's lock has not expired, so that no other caller has written the key since it was locked.
     * Needs {@link FeatureLevel#PARTITIONED_CACHES}. {@link #holds} checks only the entry; the cache checks the lock.
     */
    record AbsentUnderLock() implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null;
        }
    }

    /**
     * Like {@link AbsentSince}, but ignores one soft lock, so that its holder can store a value that nobody else has changed meanwhile. Needs
     * {@link FeatureLevel#ANNOTATION_LOCKS}.
     *
     * @param own need not be held
     */
    record AbsentUnderSoftLock(long stamp, LockId own) implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current == null;
        }
    }

    /**
     * Holds if the entry has this version, or is not known to have been removed since it had. Needs {@link FeatureLevel#EXACT_EXPIRY}.
     * {@link #holds} checks only the entry; the cache checks the write history.
     *
     * @param withinMillis the longest time since the sender saw the version. A removal cannot be told from a load fence, so earlier ones are
     *     ignored
     */
    record NotRemoved(long version, long withinMillis) implements Condition {
        @Override
        public boolean holds(@Nullable Entry current) {
            return current != null;
        }
    }

    /**
     * Holds if the entry has this version. A client may send a placeholder for a version that is not known yet, see
     * {@link #ofCommandBefore}.
     */
    record VersionIs(long version) implements Condition {
        /**
         * Returns a placeholder for the version stored by the command {@code places} positions earlier in the same log
         * entry. The leader substitutes the real version; if it does not, the condition fails.
         */
        public static VersionIs ofCommandBefore(int places) {
            return new VersionIs(-places);
        }

        /** Returns the argument of {@link #ofCommandBefore}; 0 if this is not a placeholder. */
        public int placesBefore() {
            return version < 0 && version >= -Integer.MAX_VALUE ? (int) -version : 0;
        }

        @Override
        public boolean holds(@Nullable Entry current) {
            return current != null && current.version() == version;
        }
    }
}
