package io.concordcache.raft.shard.move;

import java.util.function.Supplier;

/** A violated invariant of the {@link ShardSimulation}. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    enum Kind {
        TWO_OWNERS,
        NO_OWNER,
        /** An entry was lost, resurrected or outdated. */
        WRONG_ENTRY,
        /** A slot has a new owner while a lease on its previous one may serve it. */
        STALE_LEASE,
        VERSION,
        EXPIRY,
        LOCK,
        STALE_LOAD,
        SNAPSHOT,
        FOOTPRINT,
        CONVERGENCE
    }

    final Kind kind;

    Violation(Kind kind, String message) {
        super(kind + ": " + message);
        this.kind = kind;
    }

    static void check(boolean holds, Kind kind, Supplier<String> message) {
        if (!holds) {
            throw new Violation(kind, message.get());
        }
    }
}
