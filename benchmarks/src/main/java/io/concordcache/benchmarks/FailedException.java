package io.concordcache.benchmarks;

/** Thrown when a system under test fails to start or to execute a command. */
final class FailedException extends Exception {
    private static final long serialVersionUID = 1;

    FailedException(String message) {
        super(message);
    }
}
