package io.concordcache.transactions.differential;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Passes control between the program and the thread of one request, so that only one of them runs at a time. */
final class Gate {
    private final Semaphore toRequest = new Semaphore(0);
    private final Semaphore toProgram = new Semaphore(0);
    private final Thread thread;
    private boolean hasEnded;
    private Throwable failure;

    Gate(ClassLoader loader, Runnable request) {
        thread = Thread.ofPlatform().daemon().name("request").unstarted(() -> {
            try {
                toRequest.acquireUninterruptibly();
                request.run();
            } catch (Throwable e) {
                failure = e;
            } finally {
                hasEnded = true;
                toProgram.release();
            }
        });
        thread.setContextClassLoader(loader);
        thread.start();
    }

    /** Runs the request until it pauses or ends. */
    void resume() throws InterruptedException {
        if (hasEnded) {
            return;
        }
        toRequest.release();
        if (!toProgram.tryAcquire(30, TimeUnit.SECONDS)) {
            hasEnded = true;
            failure = new AssertionError("the request is blocked");
            failure.setStackTrace(thread.getStackTrace());
        }
        if (failure != null) {
            throw new AssertionError(failure.toString(), failure);
        }
    }

    /** Called by the request. */
    void pause() {
        toProgram.release();
        toRequest.acquireUninterruptibly();
    }

    boolean hasEnded() {
        return hasEnded;
    }
}
