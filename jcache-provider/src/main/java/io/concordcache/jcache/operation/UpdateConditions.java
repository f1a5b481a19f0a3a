package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import org.jspecify.annotations.Nullable;

/** The conditions under which an update writes what it has decided. */
final class UpdateConditions {

    private UpdateConditions() {}

    /** Returns the condition for the attempt after a refusal under the key lock. The cause is a soft lock, which must keep out only loads. */
    static Condition ignoringSoftLocks(Condition when, Decision<?> made) {
        return when instanceof Condition.AbsentSince && !made.isLoad() ? new Condition.AbsentUnderLock() : when;
    }

    /** Returns whether a write failed only because its absent key was written meanwhile. */
    static boolean isRefusal(Condition when, Outcome outcome) {
        return when instanceof Condition.AbsentSince && outcome.status() == Outcome.Status.FAILED && !outcome.existed();
    }

    /** @param stamp see {@link CacheClient#loadStamp}; 0 to accept any absence */
    static Condition unchanged(@Nullable EntrySnapshot seen, long stamp) {
        if (seen != null) {
            return new Condition.VersionIs(seen.version());
        }
        return stamp == Stamp.ZERO ? Condition.ABSENT : new Condition.AbsentSince(stamp);
    }
}
