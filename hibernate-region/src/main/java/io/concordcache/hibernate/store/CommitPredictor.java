package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Predicts from the shape of a transaction's locks so far whether it is about to commit without further locks. A node has one entry of locks in
 * flight, so a lock that is sent too early delays the next one. A wrong prediction is safe. Thread-safe.
 */
public final class CommitPredictor {
    private static final int MAX_SHAPES = 4_096;
    private static final int MAX_CREDIT = 8;

    /** A right prediction saves the time of a statement, and a wrong one can cost a replicated write. */
    private static final int COST_OF_ERROR = 4;

    /** Only the shapes with which a transaction has committed. */
    private final Map<Long, Integer> credits = new ConcurrentHashMap<>();

    /** For the shapes of planned flushes: the query spaces of the last commit. */
    private final Map<Long, Set<Bytes>> spaces = new ConcurrentHashMap<>();

    public Set<Bytes> spacesOf(long shape) {
        return spaces.getOrDefault(shape, Set.of());
    }

    /** Records a commit that has locked these query spaces. It counts as a wrong prediction if the last one locked others. */
    public void recordCommit(long shape, Set<Bytes> locked) {
        Set<Bytes> before = spaces.put(shape, locked);
        if (before == null || before.equals(locked)) {
            recordCommit(shape);
        } else {
            recordOther(shape);
        }
    }

    public boolean predictsCommit(long shape) {
        return credits.getOrDefault(shape, 0) > 0;
    }

    public void recordCommit(long shape) {
        if (credits.size() > MAX_SHAPES) {
            credits.clear();
            spaces.clear();
        }
        credits.merge(shape, 1, (credit, one) -> Math.min(MAX_CREDIT, credit + one));
    }

    /** Records that a transaction of this shape locked more, took long, or was rolled back. */
    public void recordOther(long shape) {
        credits.computeIfPresent(shape, (same, credit) -> Math.max(-MAX_CREDIT, credit - COST_OF_ERROR));
    }
}
