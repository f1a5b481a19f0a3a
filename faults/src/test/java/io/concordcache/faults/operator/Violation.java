package io.concordcache.faults.operator;

/** A broken invariant, with the evidence. */
record Violation(Invariant invariant, String evidence) {
    enum Invariant {
        ONE_CLUSTER("second cluster"),
        ONE_OWNER("second owner"),
        LINEARIZABLE("stale read or lost write"),
        DATA_KEPT("data deleted"),
        READINESS("falsely ready"),
        EVENTS_ONCE("lost, late or repeated event"),
        NO_GAP("listener did not resume"),
        PROGRESS("stuck");

        private final String label;

        Invariant(String label) {
            this.label = label;
        }
    }

    /** Ends the run of a cluster. */
    static final class Found extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient Violation violation;

        Found(Violation violation) {
            super(violation.toString());
            this.violation = violation;
        }

        Found(Invariant invariant, String evidence) {
            this(new Violation(invariant, evidence));
        }
    }

    @Override
    public String toString() {
        return invariant.label + ": " + evidence;
    }
}
