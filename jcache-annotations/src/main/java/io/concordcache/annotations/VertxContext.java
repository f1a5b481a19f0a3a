package io.concordcache.annotations;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The Vert.x context of an event loop's current task, which holds the state of its request. Loaded only if Vert.x is on the class path. */
record VertxContext(Context context) {
    /** Returns null unless the calling thread is an event loop. */
    static @Nullable VertxContext ofEventLoop() {
        Context context = Context.isOnEventLoopThread() ? Vertx.currentContext() : null;
        return context == null ? null : new VertxContext(context);
    }

    boolean isCurrent() {
        return equals(ofEventLoop());
    }

    void runOnEventLoop(Runnable task) {
        context.runOnContext(ignored -> task.run());
    }

    void runOnWorker(Runnable task) {
        var _ = context.executeBlocking(Executors.callable(task), false);
    }
}
