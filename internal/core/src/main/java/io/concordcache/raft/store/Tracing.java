package io.concordcache.raft.store;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The tracing SPI, implemented by the {@code tracing} module: records calls and their waits as spans. Tracing is
 * disabled unless a {@link Provider} is found or {@link CacheStore#trace} is called. Methods are called from any
 * thread, and must not block or throw.
 */
public interface Tracing {

    /** Supplies a {@link Tracing} for each store opened in this JVM. Loaded by {@link java.util.ServiceLoader}. */
    interface Provider {
        /** Returns the tracing to use, or null for none. */
        @Nullable
        Tracing tracing();
    }

    /** A captured trace context, which other threads can use as a parent. */
    interface Place {
        /** Records the log index of the write that this context's span covers. */
        void logged(long index);
    }

    /** A span. Any thread may end it; only the first call to {@link #end} takes effect. */
    interface Step {
        /** Makes this span current on the calling thread, until the same thread closes the scope. */
        Scope enter();

        /** Returns the serialized context, for {@link #served} in another process. */
        String toSend();

        /** Records that the served request appended commands to the log at this index. */
        void appended(int commands, long index);

        /**
         * Ends the span.
         *
         * @param failure null for success
         */
        void end(@Nullable Throwable failure);
    }

    /** Restores the thread's previous context when closed. */
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** Returns the current context; null if the thread is not in a sampled trace. */
    @Nullable
    Place here();

    /** Detaches the calling thread from any trace until the scope is closed. */
    Scope nowhere();

    /** Starts the span of a cache operation, as a child of the current span or as a root. */
    Step call(String operation, String cache);

    /** Records the hits and misses of the current cache operation. */
    void found(int hits, int misses);

    /**
     * Starts the span of committing a log entry.
     *
     * @param callers the contexts that submitted its commands, not empty; the first becomes the parent
     */
    Step commit(List<Place> callers, int commands);

    /** Starts the client span of a request to a member. Call only if {@link #here} is not null. */
    Step request(String what, Member asked);

    /**
     * Starts the server span of a request from another process.
     *
     * @param context the serialized context of its {@link #request}; untrusted input
     * @return null if the context is invalid or the trace is not sampled
     */
    @Nullable
    Step served(String what, String context);

    /** Starts the span of a wait. Call only if {@link #here} is not null. */
    Step waiting(String what);

    /** Wraps an executor so that tasks run in the context of the thread that submitted them. */
    Executor carrying(Executor executor);
}
