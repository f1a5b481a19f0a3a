package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.raft.core.KeyMarks;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates why a key of one role is absent, from what this node has seen. Not thread-safe. */
final class KeyHistory {
    private static final int MAX_CACHED = 1 << 14;
    private static final int MAX_MISSED = 1 << 10;

    /** The generation in which each key was last known to be cached. */
    private final KeyMarks cached = new KeyMarks(MAX_CACHED);

    /** The keys that were counted as absent, and whose load has no outcome yet. */
    private final KeyMarks missed = new KeyMarks(MAX_MISSED);

    /** The cause of the clear that has ended each generation. Their numbers wrap around, so an old key may get a later cause. */
    private final MissReason[] endings = new MissReason[KeyMarks.MAX_MARK + 1];

    private final Set<MissReason> ownClears = EnumSet.noneOf(MissReason.class);

    /** Who has ended each generation, if that is known. */
    private final @Nullable TracedWrite[] enders = new TracedWrite[KeyMarks.MAX_MARK + 1];

    private final KeyWrites writes = new KeyWrites();

    /** The last statement of this node that has asked for a clear. */
    private @Nullable TracedWrite clearing;

    private int generation = 1;
    private boolean isGenerationEmpty = true;
    private long storeClears;

    void onCached(Bytes key) {
        cached.put(key, generation);
        isGenerationEmpty = false;
    }

    void onClear(MissReason reason) {
        ownClears.add(reason);
        endGeneration(reason, clearingOr(TracedWrite.endedAt(0)));
    }

    KeyWrites writes() {
        return writes;
    }

    void beforeClear(TracedWrite write) {
        clearing = write;
    }

    private TracedWrite clearingOr(TracedWrite other) {
        return clearing != null && clearing.isInProgress() ? clearing : other;
    }

    /**
     * Notices clears by others. If nothing was cached since the last known clear, that one remains the cause.
     *
     * @param likely what the mapping suggests, which counts only once this node has cleared for that reason itself
     */
    void onStoreClears(long count, MissReason likely) {
        if (count > storeClears && !isGenerationEmpty) {
            endGeneration(ownClears.contains(likely) ? likely : MissReason.CLEARED, clearingOr(TracedWrite.FOREIGN));
        }
        storeClears = count;
    }

    /** A concurrent reader may have noticed this node's clear in the store, before its cause is recorded. */
    private void endGeneration(MissReason reason, TracedWrite write) {
        int ended = !isGenerationEmpty ? generation : generation == 1 ? KeyMarks.MAX_MARK : generation - 1;
        endings[ended] = reason;
        enders[ended] = write;
        if (!isGenerationEmpty) {
            generation = generation % KeyMarks.MAX_MARK + 1;
            isGenerationEmpty = true;
        }
    }

    /** Returns the write or clear that has removed a key, or null if that is unknown. Precedes {@link #onAbsent}. */
    @Nullable
    TracedWrite removerOf(Bytes key, long tracedSince) {
        int cachedIn = cached.get(key);
        return cachedIn == KeyMarks.NONE || cachedIn == generation
                ? writes.causeOfAbsence(key, tracedSince)
                : enders[cachedIn];
    }

    /** Returns the reason for a miss, or null if only the store can know it. A removal explains only the first miss that follows. */
    @Nullable
    MissReason onAbsent(Bytes key) {
        int cachedIn = cached.remove(key);
        if (cachedIn == KeyMarks.NONE) {
            return cached.hasForgotten() ? null : MissReason.ABSENT;
        }
        return cachedIn == generation ? null : endings[cachedIn];
    }

    /** Returns whether this node has seen the key cached. An unexplained clear may have been that of another role in the region. */
    boolean mayBeCached(Bytes key) {
        int cachedIn = cached.get(key);
        return cachedIn == generation || (cachedIn != KeyMarks.NONE && endings[cachedIn] == MissReason.CLEARED);
    }

    void onCountedAsAbsent(Bytes key) {
        missed.put(key, 1);
    }

    /** Returns whether the load follows a miss that was counted as absent. */
    boolean onLoadOutcome(Bytes key) {
        return missed.remove(key) != KeyMarks.NONE;
    }
}
