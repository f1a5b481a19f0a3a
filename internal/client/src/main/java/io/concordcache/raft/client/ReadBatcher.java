package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.near.SubLeaseGrant;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Batches linearizable single-key reads: while enough requests are in flight, further reads queue and are sent
 * together. Each read begins before its request is sent, so it sees every write that was acknowledged before it.
 * Thread-safe.
 */
final class ReadBatcher {
    private static final int MAX_KEYS = 256;
    private static final int MAX_IN_FLIGHT = 2;
    /** Reads stay queued after their callers have given up, so the number of callers is no bound. */
    private static final int MAX_WAITING = 64 * MAX_KEYS;

    private static final class PendingRead extends CompletableFuture<@Nullable ReadResult> {
        private final Request.ConditionalRead read;

        PendingRead(Request.ConditionalRead read) {
            this.read = read;
        }

        boolean canBatchWith(PendingRead other) {
            return read.cacheId() == other.read.cacheId() && read.lease() == other.read.lease();
        }
    }

    private final Predicate<Member> isGrantor;
    private final ServerPool servers;
    private final MemberChannels channels;
    private final RemoteReader reads;
    private final Duration operationTimeout;
    /** The timeout of one batch. */
    private final Duration batchTimeout;

    private final Queue<PendingRead> waiting = new ArrayDeque<>();
    private int inFlight;

    /** @param isGrantor whether a member grants this client's lease */
    ReadBatcher(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            Duration operationTimeout,
            Predicate<Member> isGrantor) {
        this.isGrantor = isGrantor;
        this.operationTimeout = operationTimeout;
        // A member without a quorum responds late, and a timeout closes the connection, failing all other calls on it.
        this.batchTimeout = operationTimeout.dividedBy(2);
        this.servers = servers;
        this.channels = channels;
        this.reads = reads;
    }

    /** Reads a key without the near cache; blocks. */
    @Nullable
    Entry read(long cacheId, Bytes key) {
        servers.checkOpen();
        long began = System.nanoTime();
        servers.checkAvailable(ReadLevel.LINEARIZABLE, began);
        ReadResult found = await(
                submit(new Request.ConditionalRead(cacheId, List.of(key), List.of(0L), 1, SubLeaseGrant.NO_LEASE)),
                batchTimeout,
                began);
        return (found != null ? found.entries() : retry(cacheId, List.of(key), began)).get(0);
    }

    /** Makes one attempt at a read, without blocking. The future yields null if it fails. Only reads of one wanted key are batched. */
    CompletableFuture<@Nullable ReadResult> submit(Request.ConditionalRead read) {
        if (read.keys().size() > 1 || read.wanted() == 0) {
            return call(read, attemptTimeout(read.wanted()));
        }
        PendingRead wanted = new PendingRead(read);
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                return CompletableFuture.<@Nullable ReadResult>completedFuture(null);
            }
            waiting.add(wanted);
        }
        sendNext();
        return wanted;
    }

    /** Repeats a read that began at this {@link System#nanoTime}: without batching, with failover, and with an error that names the cause. */
    List<@Nullable Entry> retry(long cacheId, List<Bytes> keys, long began) {
        Duration left = operationTimeout.minusNanos(System.nanoTime() - began);
        if (left.toMillis() <= 0) {
            throw new StoreUnavailableException("not read: " + servers.current() + " did not respond within "
                    + operationTimeout.toMillis() + " ms");
        }
        return reads.read(cacheId, keys, ReadLevel.LINEARIZABLE, left).entries();
    }

    /** Returns the timeout of one attempt to read this many keys. */
    Duration attemptTimeout(int keys) {
        return keys == 1 ? batchTimeout : ServerPool.attemptTimeout(operationTimeout);
    }

    /** Waits for an attempt of a read that began at this {@link System#nanoTime}, within its operation timeout; null if it fails. */
    <T> @Nullable T await(CompletableFuture<@Nullable T> attempt, Duration timeout, long began) {
        try {
            return CircuitBreaker.<@Nullable T>poll(
                    attempt,
                    Math.min(timeout.toNanos(), operationTimeout.toNanos() - (System.nanoTime() - began)),
                    () -> servers.checkAvailable(ReadLevel.LINEARIZABLE, began));
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("not read: interrupted", e);
        }
    }

    private void sendNext() {
        for (List<PendingRead> next = nextBatch(); !next.isEmpty(); next = nextBatch()) {
            send(next);
        }
    }

    /** Returns the next batch; empty if enough requests are in flight. */
    private List<PendingRead> nextBatch() {
        synchronized (waiting) {
            PendingRead first = inFlight >= MAX_IN_FLIGHT ? null : waiting.poll();
            if (first == null) {
                return List.of();
            }
            inFlight++;
            List<PendingRead> together = new ArrayList<>();
            together.add(first);
            for (int left = waiting.size(); left > 0 && together.size() < MAX_KEYS; left--) {
                PendingRead each = waiting.remove();
                if (each.canBatchWith(first)) {
                    together.add(each);
                } else {
                    waiting.add(each);
                }
            }
            return together;
        }
    }

    private void send(List<PendingRead> together) {
        Request.ConditionalRead first = together.get(0).read;
        Request.ConditionalRead all = together.size() == 1
                ? first
                : new Request.ConditionalRead(
                        first.cacheId(),
                        together.stream().map(each -> each.read.keys().get(0)).toList(),
                        together.stream()
                                .map(each -> each.read.versions().get(0))
                                .toList(),
                        together.size(),
                        first.lease());
        var _ = call(all, batchTimeout).whenComplete((result, failure) -> {
            synchronized (waiting) {
                inFlight--;
            }
            sendNext();
            for (int i = 0; i < together.size(); i++) {
                together.get(i)
                        .complete(result != null && result.entries().size() == together.size() ? result.at(i) : null);
            }
        });
    }

    private CompletableFuture<@Nullable ReadResult> call(Request.ConditionalRead read, Duration timeout) {
        long generation = servers.logGeneration();
        Member asked = servers.current();
        try {
            return channels.call(asked, isGrantor.test(asked) ? read : LeasedRead.unconditional(read), timeout)
                    .<@Nullable ReadResult>handle((response, failure) -> {
                        if (failure != null) {
                            servers.failOver(asked);
                        }
                        return reads.resultOf(generation, response);
                    });
        } catch (RuntimeException e) {
            return CompletableFuture.<@Nullable ReadResult>completedFuture(null); // the retry reports it
        }
    }
}
