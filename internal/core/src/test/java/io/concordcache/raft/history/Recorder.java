package io.concordcache.raft.history;

import java.util.ArrayList;
import java.util.List;

/** Records a history: each operation when it is invoked, and again when it returns. Not thread-safe. */
public final class Recorder {
    private final List<Op> ops = new ArrayList<>();

    /** Records an invocation and returns its number. */
    public int begin(Op op) {
        ops.add(op);
        return ops.size() - 1;
    }

    public Op get(int number) {
        return ops.get(number);
    }

    /** Replaces a recorded operation, usually with its completed form. */
    public void set(int number, Op op) {
        ops.set(number, op);
    }

    public void add(Op op) {
        ops.add(op);
    }

    /** Returns the history. Operations that have not returned have an unknown outcome. */
    public List<Op> ops() {
        return List.copyOf(ops);
    }
}
