package io.concordcache.raft.log;

import java.util.concurrent.CompletionException;

/** Unwraps the failures of futures. */
public final class Causes {
    private Causes() {}

    /** Returns the cause of a {@link CompletionException}, and any other failure as it is. */
    public static Throwable of(Throwable failure) {
        Throwable wrapped = failure instanceof CompletionException ? failure.getCause() : null;
        return wrapped == null ? failure : wrapped;
    }
}
