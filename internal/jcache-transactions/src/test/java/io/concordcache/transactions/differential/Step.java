package io.concordcache.transactions.differential;

/** A step of a program. Faults are steps, so they happen in the middle of the calls of all paused requests. */
sealed interface Step {
    /** Starts a request on a new thread, and runs it until it pauses or ends. */
    record Start(int request, int instance, Action action) implements Step {}

    /** Runs a request until it pauses again or ends. Does nothing if it has ended, for example because a hit skipped its pause. */
    record Resume(int request) implements Step {}

    /** Loads each row twice, with equal keys. */
    record Audit(int instance) implements Step {}

    /** Finishes the requests of an instance, stops it if it runs, and starts a new one. */
    record Deploy(int instance, Release release) implements Step {}

    /** Stops an instance. Its requests change no more rows, and a client sends nothing more to its server. */
    record Kill(int instance) implements Step {}

    /** Cuts a client, and those that replace it, off from the server. */
    record Disconnect(int instance) implements Step {}

    record Reconnect() implements Step {}

    record StopServer() implements Step {}

    record StartServer() implements Step {}

    /** Copies the directory of the running store, like a snapshot of its volume. */
    record CopyDirectory() implements Step {}

    /** Replaces the directory of the stopped store with the copy. */
    record RestoreDirectory() implements Step {}
}
