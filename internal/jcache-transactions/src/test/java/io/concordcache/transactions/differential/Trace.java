package io.concordcache.transactions.differential;

/** The steps of a program with what happened in each, and the first difference from no cache. */
final class Trace {
    private final StringBuilder text = new StringBuilder();
    private AssertionError failure;

    void step(Step step) {
        text.append(step).append('\n');
    }

    void event(String event) {
        text.append("    ").append(event).append('\n');
    }

    void fail(String message, Throwable cause) {
        event("WRONG: " + message);
        if (failure == null) {
            failure = new AssertionError(message, cause);
        }
    }

    void requireNoFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
