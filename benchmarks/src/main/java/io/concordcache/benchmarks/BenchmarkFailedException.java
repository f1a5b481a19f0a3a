package io.concordcache.benchmarks;

/** Thrown when a system under test fails to start or to execute a command. */
public final class BenchmarkFailedException extends Exception {
    private static final long serialVersionUID = 1;

    public BenchmarkFailedException(String message) {
        super(message);
    }
}
