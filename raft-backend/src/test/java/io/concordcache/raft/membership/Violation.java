package io.concordcache.raft.membership;

/** Ends a run of the {@link MembershipSimulation}. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    enum Kind {
        SECOND_CLUSTER,
        STALE_READ,
        LOST_WRITE,
        /** A member that has held data of one cluster helped to bootstrap another. */
        FORGOT_CLUSTER,
        /** After a graceful shutdown of all members, a quorum of the disks did not bring the data back. */
        NO_QUORUM_OF_DISKS,
        STUCK_AFTER_PAUSE,
        STUCK_IN_ROLLING_RESTART,
        STUCK_IN_SCALING,
        /** The command that a member named did not help. */
        RECOVERY_FAILED,
        STUCK_IN_SILENCE,
        /** No fault of the product: all seeds were empty while the rest of the cluster could not announce itself. */
        UNANNOUNCED_CLUSTER
    }

    final Kind kind;

    Violation(Kind kind, String message) {
        super(kind + ": " + message, null, false, false);
        this.kind = kind;
    }
}
