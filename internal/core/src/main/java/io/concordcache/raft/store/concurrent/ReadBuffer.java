package io.concordcache.raft.store.concurrent;

import io.concordcache.raft.core.value.Bytes;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the keys of one cache that were read, until the policy drains them. It is lossy, so that readers pay almost
 * nothing: there is no lock and no atomic update. On overflow the oldest keys are overwritten, and concurrent readers
 * on one stripe may overwrite each other's key.
 */
public final class ReadBuffer {
    /** The capacity of each stripe. */
    static final int SIZE = 1024;

    /** A drain is requested after this many keys on one stripe. */
    static final int MANY = 256;

    /** The bytes that each key counts for in addition to its length. */
    private static final int OVERHEAD = 8;

    private static final int STRIPES = Math.min(
            8, Integer.highestOneBit(Math.max(1, 2 * Runtime.getRuntime().availableProcessors() - 1)));

    private static final class Stripe {
        private final @Nullable Bytes[] keys = new Bytes[SIZE];
        private final AtomicInteger next = new AtomicInteger();
        /** Confined to the draining thread. */
        private int taken;
    }

    private final Stripe[] stripes = new Stripe[STRIPES];
    private final Runnable many;
    private volatile boolean discarded;

    /** Creates a buffer that calls {@code many}, on a reader's thread, after every {@link #MANY} keys on a stripe. */
    public ReadBuffer(Runnable many) {
        this.many = many;
        for (int i = 0; i < STRIPES; i++) {
            stripes[i] = new Stripe();
        }
    }

    /** Records a read; any thread may call it. */
    public void add(Bytes key) {
        Stripe stripe = stripes[(int) Thread.currentThread().threadId() & (STRIPES - 1)];
        int at = stripe.next.getPlain();
        stripe.keys[at & (SIZE - 1)] = key;
        stripe.next.setRelease(at + 1); // published after the key; two readers may start from the same index
        if ((at & (MANY - 1)) == MANY - 1) {
            many.run();
        }
    }

    /** Marks this buffer as no longer drained, so that readers that hold it look up its successor. */
    public void discard() {
        discarded = true;
    }

    public boolean isDiscarded() {
        return discarded;
    }

    /**
     * Drains about {@code room} bytes of keys, the oldest of each stripe first, and returns the unused room. One thread
     * at a time.
     */
    public int drain(int room, Consumer<Bytes> to) {
        int left = room;
        for (Stripe stripe : stripes) {
            int end = stripe.next.getAcquire();
            int at = oldest(stripe.taken, end);
            for (; at != end && left > 0; at++) {
                Bytes key = stripe.keys[at & (SIZE - 1)];
                stripe.keys[at & (SIZE - 1)] = null;
                if (key != null) {
                    to.accept(key);
                    left -= key.length() + OVERHEAD;
                }
            }
            stripe.taken = at;
        }
        return left;
    }

    /**
     * Returns the index of the oldest key that is still buffered. Racing readers may have moved {@code end} back before
     * {@code taken}.
     */
    static int oldest(int taken, int end) {
        int waiting = end - taken;
        return waiting < 0 ? end : waiting > SIZE ? end - SIZE : taken;
    }
}
