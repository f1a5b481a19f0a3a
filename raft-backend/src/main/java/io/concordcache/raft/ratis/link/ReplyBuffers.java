package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.memory.JvmHeap;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Bounds the encoded replies that a member has not yet written to its sockets. One reply at a time may exceed the limit, so that
 * any value can be read. When there is no room, the connections that hold room and do not read are closed. Thread-safe.
 */
public final class ReplyBuffers {
    private static final RateLimitedLogger CUT_OFF = new RateLimitedLogger(LoggerFactory.getLogger(ReplyBuffers.class));

    /** Each connection may hold this much outside the pool, so that small replies never wait for other clients. */
    private static final long ALLOWANCE_BYTES = 64 << 10;

    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_MILLIS = 50;

    /** Each waiting reply holds a thread. */
    private static final int MAX_WAITING = 256;

    private static final int HEAP_DIVISOR = 8;
    private static final int ENVELOPE_BYTES = 1 << 10;

    private final BufferPool.Account account;
    private final long maxReplyBytes;

    /** Guarded by this, as are the next fields. */
    private final Set<Reservation> reservations = new HashSet<>();

    private @Nullable Reservation overdraft;
    private int waiting;

    /** Creates buffers whose largest reply has an eighth of the heap, or one value of this many bytes if that is more. */
    public ReplyBuffers(BufferPool.Account account, int maxValueBytes) {
        this.account = account;
        this.maxReplyBytes = Math.min(
                Link.MAX_MESSAGE_BYTES,
                Math.max(JvmHeap.maxBytes() / HEAP_DIVISOR, (long) maxValueBytes + ENVELOPE_BYTES));
    }

    /** Starts counting the replies of a connection. Close the result with the connection. */
    public Connection open(Link link, String address) {
        return new Connection(link, address);
    }

    private final class Reservation implements Runnable {
        private final Connection connection;
        private final long bytes;

        Reservation(Connection connection, long bytes) {
            this.connection = connection;
            this.bytes = bytes;
        }

        @Override
        public void run() {
            release(this);
        }
    }

    /** The replies of one connection. Each reservation returns the task that releases it. */
    public final class Connection {
        private final Link link;
        private final String address;
        private final AtomicLong allowanceUsed = new AtomicLong();

        private Connection(Link link, String address) {
            this.link = link;
            this.address = address;
        }

        /** The size in bytes above which a read is rejected. */
        long maxReplyBytes() {
            return maxReplyBytes;
        }

        /** Returns null if there is no room now. */
        @Nullable
        Runnable tryReserve(long bytes) {
            if (allowanceUsed.addAndGet(bytes) <= ALLOWANCE_BYTES) {
                return () -> allowanceUsed.addAndGet(-bytes);
            }
            allowanceUsed.addAndGet(-bytes);
            Runnable release = admit(new Reservation(this, bytes));
            if (release != null) {
                account.makeRoom();
            }
            return release;
        }

        /** Waits for room for up to a second; null if there is none by then. */
        @Nullable
        Runnable reserve(long bytes) {
            Runnable release = tryReserve(bytes);
            long began = release == null ? System.nanoTime() : 0;
            while (release == null && link.isOpen() && System.nanoTime() - began < WAIT_NANOS) {
                closeStalled();
                if (!awaitRoom(bytes)) {
                    return null;
                }
                release = tryReserve(bytes);
            }
            return release;
        }

        /** Waits until there may be room, or for a moment. */
        void awaitRoomBriefly(long bytes) throws IOException {
            if (!link.isOpen() || Thread.currentThread().isInterrupted()) {
                throw new IOException("the connection is closed");
            }
            closeStalled();
            if (!awaitRoom(bytes)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            }
        }

        /** Counts a reply that can neither wait nor be refused, such as the outcome of a write. */
        Runnable force(long bytes) {
            Runnable release = tryReserve(bytes);
            if (release != null) {
                return release;
            }
            closeStalled();
            return count(new Reservation(this, bytes));
        }

        /** Releases all reservations; to be called after the link was closed. */
        public void close() {
            held().stream().filter(each -> each.connection == this).forEach(Reservation::run);
        }
    }

    private synchronized boolean fits(long bytes) {
        Reservation beyond = overdraft;
        return account.bytes() - (beyond == null ? 0 : beyond.bytes) + bytes <= account.limit();
    }

    private synchronized @Nullable Runnable admit(Reservation reservation) {
        if (fits(reservation.bytes)) {
            return count(reservation);
        }
        if (overdraft != null || !reservation.connection.link.isOpen()) {
            return null;
        }
        overdraft = reservation;
        return count(reservation);
    }

    private synchronized Runnable count(Reservation reservation) {
        reservations.add(reservation);
        account.add(reservation.bytes);
        if (!reservation.connection.link.isOpen()) {
            release(reservation);
        }
        return reservation;
    }

    private synchronized void release(Reservation reservation) {
        if (reservations.remove(reservation)) {
            account.add(-reservation.bytes);
            overdraft = reservation.equals(overdraft) ? null : overdraft;
            notifyAll();
        }
    }

    private synchronized List<Reservation> held() {
        return List.copyOf(reservations);
    }

    /** Returns true when it is time to retry, false to give up. */
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    private synchronized boolean awaitRoom(long bytes) {
        if (overdraft == null || fits(bytes)) {
            return true;
        }
        if (waiting >= MAX_WAITING) {
            return false;
        }
        waiting++;
        try {
            wait(POLL_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiting--;
        }
    }

    private void closeStalled() {
        for (Reservation each : held()) {
            Connection connection = each.connection;
            if (connection.link.isOpen() && connection.link.isStalled(STALLED_NANOS)) {
                CUT_OFF.warn(
                        "closed the connection with {}, which does not read a reply of {} bytes while the reply buffers are full",
                        connection.address,
                        each.bytes);
                connection.link.abort();
                connection.close();
            }
        }
    }
}
