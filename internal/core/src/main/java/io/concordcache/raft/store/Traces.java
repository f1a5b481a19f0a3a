package io.concordcache.raft.store;

import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Holds the optional {@link Tracing} of one store; calls create no spans if there is none. Thread-safe.
 */
public final class Traces {
    private volatile @Nullable Tracing tracing;

    private Traces(@Nullable Tracing tracing) {
        this.tracing = tracing;
    }

    /** Returns a holder with tracing disabled. */
    public static Traces none() {
        return new Traces(null);
    }

    /**
     * Returns a holder with the tracing of the first provider that supplies one.
     *
     * @throws StartException if a provider cannot be loaded
     */
    public static Traces found() {
        try {
            for (Tracing.Provider provider :
                    ServiceLoader.load(Tracing.Provider.class, Tracing.class.getClassLoader())) {
                Tracing tracing = provider.tracing();
                if (tracing != null) {
                    return new Traces(tracing);
                }
            }
            return none();
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new StartException(
                    "tracing cannot be loaded (" + e.getMessage()
                            + "); add the dependencies of concord-tracing to the class path, or remove it",
                    e);
        }
    }

    public @Nullable Tracing get() {
        return tracing;
    }

    public void set(@Nullable Tracing now) {
        tracing = now;
    }

    /** Like {@link Tracing#here}. */
    public Tracing.@Nullable Place here() {
        Tracing now = tracing;
        return now == null ? null : now.here();
    }

    /** Like {@link Tracing#request}; returns null if there is no current span. */
    public Tracing.@Nullable Step request(String what, Member asked) {
        Tracing now = tracing;
        return now == null || now.here() == null ? null : now.request(what, asked);
    }

    /** Like {@link Tracing#served}. */
    public Tracing.@Nullable Step served(String what, @Nullable String context) {
        Tracing now = tracing;
        return now == null || context == null ? null : now.served(what, context);
    }

    /** Runs a blocking action, in a child span if there is a current span. */
    public void waiting(String what, Runnable wait) {
        Tracing now = tracing;
        if (now == null || now.here() == null) {
            wait.run();
            return;
        }
        Tracing.Step span = now.waiting(what);
        RuntimeException failure = null;
        try (Tracing.Scope entered = span.enter()) {
            wait.run();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        } finally {
            span.end(failure);
        }
    }
}
