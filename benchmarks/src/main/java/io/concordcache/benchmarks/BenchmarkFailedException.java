package io.concordcache.benchmarks;

/** Thrown when a system under test fails to start or to execute a command. */
final class BenchmarkFailedException extends Exception {
    private static final long serialVersionUID = 1;

    BenchmarkFailedException(String message) {
        super(message);
    }
}
