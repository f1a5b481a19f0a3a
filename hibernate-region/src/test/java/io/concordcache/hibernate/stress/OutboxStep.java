package io.concordcache.hibernate.stress;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;

/** A step of a commit through the outbox, after which a writer can be held so that its process is killed or paused there. */
enum OutboxStep {
    SHARE_LOCKED,
    ROWS_INSERTED,
    COMMITTED;

    private static final AtomicReference<OutboxStep> REQUESTED = new AtomicReference<>();
    private static final Semaphore RELEASES = new Semaphore(0);

    /** Makes the next writer that reaches this step print "up" and wait for {@link #releaseWriter}. */
    void holdNextWriter() {
        REQUESTED.set(this);
    }

    static void releaseWriter() {
        RELEASES.release();
    }

    void reach() {
        if (REQUESTED.compareAndSet(this, null)) {
            System.out.println("up " + this);
            RELEASES.acquireUninterruptibly();
        }
    }
}
