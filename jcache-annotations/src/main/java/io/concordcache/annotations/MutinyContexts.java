package io.concordcache.annotations;

import io.smallrye.mutiny.infrastructure.Infrastructure;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Propagates thread contexts, such as CDI's request scope, as Mutiny is configured to. Loaded only if Mutiny is on the class path. */
final class MutinyContexts {
    private MutinyContexts() {}

    /** Returns an executor that runs each task at once, with the contexts that the calling thread has now. */
    static Executor capture() {
        Consumer<Runnable> run = Runnable::run;
        return Infrastructure.decorate(run)::accept;
    }
}
