package io.concordcache.spring.cache;

import io.concordcache.transactions.AnnotatedCall;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the locks of an asynchronous call while its result is at work: a future until it completes, and a publisher while it has subscribers.
 * Thread-safe; {@link #begin} and {@link #isUnused} do not block.
 */
final class CallLease {
    private final AnnotatedCall call;

    // Guarded by this, which is never held while a step blocks.
    private int workers;
    private boolean wasIdle;

    CallLease(AnnotatedCall call) {
        this.call = call;
    }

    /** Counts a piece of work. Returns the step that must precede it; null if the locks from before the method are still held. */
    synchronized @Nullable Runnable begin() {
        if (++workers > 1) {
            call.distrustValues();
        }
        return wasIdle ? this::reconcile : null;
    }

    /** See {@link AnnotatedCall#distrustValues}. */
    void distrustValues() {
        call.distrustValues();
    }

    /** Follows a piece of work, with its failure if there is one. */
    void end(@Nullable Throwable failure) {
        if (failure != null) {
            call.afterLateFailure(failure);
        }
        synchronized (this) {
            wasIdle |= --workers == 0;
        }
        reconcile();
    }

    /** Returns whether no work has begun. */
    synchronized boolean isUnused() {
        return workers == 0 && !wasIdle;
    }

    /** Releases the locks from before the method, unless any work has begun. */
    void expire() {
        synchronized (this) {
            if (!isUnused()) {
                return;
            }
            wasIdle = true;
        }
        call.afterInterruption();
        reconcile();
    }

    /** Steps may run in any order, so each acts on the present count. */
    private void reconcile() {
        synchronized (call) {
            boolean isAtWork;
            synchronized (this) {
                isAtWork = workers > 0;
            }
            if (isAtWork) {
                call.lock(AnnotatedCall.Work.ASYNCHRONOUS);
                return;
            }
            RuntimeException failure = call.complete();
            if (failure != null) {
                throw failure;
            }
        }
    }
}
