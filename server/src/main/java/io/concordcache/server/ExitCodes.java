package io.concordcache.server;

/** The exit codes of commands that did not succeed, beyond that of a usage error. */
final class ExitCodes {
    static final int FAILED = 1;
    static final int NOT_FOUND = 3;
    static final int UNKNOWN = 4;

    private ExitCodes() {}
}
