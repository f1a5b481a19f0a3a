package io.concordcache.raft.core.value;

import org.jspecify.annotations.Nullable;

/** The effect of a write on its key's entry, if its {@link Condition} holds. */
public sealed interface Mutation {
    Mutation REMOVE = new Remove();
    Mutation EVICT = new Evict();

    /** Returns the resulting entry, or null if there is none. */
    @Nullable
    Entry applyTo(@Nullable Entry current, ExpiryRule rule, long stamp);

    /** Returns the kind of {@link Change} from {@code before} to {@code after}, which are not both null. */
    Change.Kind kind(@Nullable Entry before, @Nullable Entry after);

    /**
     * Stores a value. A TTL of zero expires the entry immediately.
     *
     * @param onCreation replaces {@code expiry} if the key has no entry; if they differ, needs {@link FeatureLevel#EXACT_EXPIRY}
     */
    record Put(Bytes value, Expiry expiry, Expiry onCreation) implements Mutation {
        public Put(Bytes value, Expiry expiry) {
            this(value, expiry, expiry);
        }

        public boolean hasTwoTtls() {
            return !expiry.equals(onCreation);
        }

        @Override
        public @Nullable Entry applyTo(@Nullable Entry current, ExpiryRule rule, long stamp) {
            Expiry stated = current == null ? onCreation : expiry;
            Expiry effective =
                    stated.equals(Expiry.BY_RULE) ? (current == null ? rule.onCreation() : rule.onUpdate()) : stated;
            long now = Stamp.millis(stamp);
            long deadline = effective.deadline(now, current == null ? Expiry.NEVER : current.expiresAtMillis());
            return deadline <= now ? null : Entry.of(value, stamp, deadline);
        }

        @Override
        public Change.Kind kind(@Nullable Entry before, @Nullable Entry after) {
            return before == null ? Change.Kind.CREATED : Change.Kind.UPDATED;
        }
    }

    /** Removes the entry at a caller's request. */
    record Remove() implements Mutation {
        @Override
        public @Nullable Entry applyTo(@Nullable Entry current, ExpiryRule rule, long stamp) {
            return null;
        }

        @Override
        public Change.Kind kind(@Nullable Entry before, @Nullable Entry after) {
            return Change.Kind.REMOVED;
        }
    }

    /** Removes the entry to keep the cache within its bounds. */
    record Evict() implements Mutation {
        @Override
        public @Nullable Entry applyTo(@Nullable Entry current, ExpiryRule rule, long stamp) {
            return null;
        }

        @Override
        public Change.Kind kind(@Nullable Entry before, @Nullable Entry after) {
            return Change.Kind.EVICTED;
        }
    }

    /** Changes the expiry time and keeps value and version. A TTL of zero expires the entry immediately. */
    record Touch(Expiry expiry) implements Mutation {
        @Override
        public @Nullable Entry applyTo(@Nullable Entry current, ExpiryRule rule, long stamp) {
            if (current == null) {
                return null;
            }
            Expiry effective = expiry.equals(Expiry.BY_RULE) ? rule.onAccess() : expiry;
            long now = Stamp.millis(stamp);
            long deadline = effective.deadline(now, current.expiresAtMillis());
            return deadline <= now ? null : current.withDeadline(deadline);
        }

        @Override
        public Change.Kind kind(@Nullable Entry before, @Nullable Entry after) {
            return after == null ? Change.Kind.EXPIRED : Change.Kind.TOUCHED;
        }
    }

    /**
     * Postpones the expiry time for an earlier read, and never advances it. Needs {@link FeatureLevel#DEFERRED_ACCESS}.
     *
     * <p>It ignores key locks, yields no {@link Change} and invalidates no near cache: a reader that knows too early an expiry time reads
     * the entry again at that time.
     *
     * @param expiry the TTL, counted from the read
     * @param ageMillis the time since the read
     * @param seenDeadlineMillis the expiry time that the reader saw; an entry whose TTL has been shortened since is left unchanged
     */
    record Extend(Expiry expiry, long ageMillis, long seenDeadlineMillis) implements Mutation {
        public Extend {
            if (ageMillis < 0) {
                throw new IllegalArgumentException("the age of a read must not be negative: " + ageMillis + " ms");
            }
        }

        @Override
        public @Nullable Entry applyTo(@Nullable Entry current, ExpiryRule rule, long stamp) {
            if (current == null || current.expiresAtMillis() < seenDeadlineMillis) {
                return current;
            }
            Expiry effective = expiry.equals(Expiry.BY_RULE) ? rule.onAccess() : expiry;
            long deadline = effective.deadline(Math.max(0, Stamp.millis(stamp) - ageMillis), current.expiresAtMillis());
            return deadline > current.expiresAtMillis() ? current.withDeadline(deadline) : current;
        }

        @Override
        public Change.Kind kind(@Nullable Entry before, @Nullable Entry after) {
            return Change.Kind.TOUCHED;
        }
    }
}
