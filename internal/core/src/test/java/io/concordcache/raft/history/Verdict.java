package io.concordcache.raft.history;

/**
 * The result of a check.
 *
 * @param why the conflicting operations, or the reason for giving up; empty if the check passed
 */
public record Verdict(Result result, String why) {
    /** {@code UNKNOWN} means that the search gave up, and is not a pass. */
    public enum Result {
        OK,
        UNKNOWN,
        VIOLATION
    }

    public static final Verdict OK = new Verdict(Result.OK, "");

    static Verdict violation(String why) {
        return new Verdict(Result.VIOLATION, why);
    }

    static Verdict unknown(String why) {
        return new Verdict(Result.UNKNOWN, why);
    }

    public boolean isOk() {
        return result == Result.OK;
    }

    public boolean isViolation() {
        return result == Result.VIOLATION;
    }

    /** Returns the worse of the two verdicts. */
    Verdict and(Verdict other) {
        return other.result.compareTo(result) > 0 ? other : this;
    }

    @Override
    public String toString() {
        return why.isEmpty() ? result.toString() : result + ": " + why;
    }
}
