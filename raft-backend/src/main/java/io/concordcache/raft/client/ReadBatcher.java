package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.lease.SubLeases;
import io.concordcache.raft.ratis.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Batches linearizable single-key reads: while enough requests are in flight, further reads queue and are sent
 * together. Each read begins before its request is sent, so it sees every write that was acknowledged before it.
 * Thread-safe.
 */
final class ReadBatcher {
    private static final int MAX_KEYS = 256;
    private static final int MAX_IN_FLIGHT = 2;

    /**
     * The result of a read.
     *
     * @param entry null if there is none
     * @param kept whether it may be cached under the lease
     */
    record Result(@Nullable Entry entry, boolean kept) {}

    private static final class PendingRead extends CompletableFuture<@Nullable Result> {
        private final long cacheId;
        private final Bytes key;
        private final long lease;

        PendingRead(long cacheId, Bytes key, long lease) {
            this.cacheId = cacheId;
            this.key = key;
            this.lease = lease;
        }

        boolean canBatchWith(PendingRead other) {
            return cacheId == other.cacheId && lease == other.lease;
        }
    }

    private final ServerPool servers;
    private final MemberChannels channels;
    private final RemoteReader reads;
    private final Duration operationTimeout;
    /** The timeout of one batch. */
    private final Duration batchTimeout;

    private final Queue<PendingRead> waiting = new ArrayDeque<>();
    private int inFlight;

    ReadBatcher(ServerPool servers, MemberChannels channels, RemoteReader reads, Duration operationTimeout) {
        this.operationTimeout = operationTimeout;
        // A member without a quorum responds late, and a timeout closes the connection, failing all other calls on it.
        this.batchTimeout = operationTimeout.dividedBy(2);
        this.servers = servers;
        this.channels = channels;
        this.reads = reads;
    }

    /**
     * Reads a key; blocks.
     *
     * @param lease the lease under which to cache the entry, or {@link SubLeases#NONE}
     */
    Result read(long cacheId, Bytes key, long lease) {
        servers.checkOpen();
        long began = System.nanoTime();
        Runnable checkAvailable = () -> servers.checkAvailable(ReadLevel.LINEARIZABLE, began);
        checkAvailable.run();
        PendingRead wanted = new PendingRead(cacheId, key, lease);
        synchronized (waiting) {
            waiting.add(wanted);
        }
        sendNext();
        Result found = await(wanted, checkAvailable);
        if (found != null) {
            return found;
        }
        // Retry without batching, with failover and with an error that names the cause.
        Duration left = operationTimeout.minusNanos(System.nanoTime() - began);
        return new Result(
                reads.read(cacheId, List.of(key), ReadLevel.LINEARIZABLE, left)
                        .entries()
                        .get(0),
                false);
    }

    private @Nullable Result await(PendingRead wanted, Runnable checkAvailable) {
        try {
            return CircuitBreaker.<@Nullable Result>poll(wanted, batchTimeout.toNanos(), checkAvailable);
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
        PendingRead first = together.get(0);
        Request.Read read = new Request.Read(
                first.cacheId, together.stream().map(wanted -> wanted.key).toList(), ReadLevel.LINEARIZABLE, 0);
        Request request = first.lease == SubLeases.NONE ? read : new Request.ReadToKeep(read, first.lease);
        Member asked = servers.current();
        CompletableFuture<Response> answer;
        try {
            answer = channels.call(asked, request, batchTimeout);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        var unused = answer.whenComplete((response, failure) -> {
            synchronized (waiting) {
                inFlight--;
            }
            if (failure != null) {
                servers.failOver(asked);
            }
            sendNext();
            completeBatch(together, response);
        });
    }

    private void completeBatch(List<PendingRead> together, @Nullable Response response) {
        Response.Entries entries = response instanceof Response.LeasedEntries some
                ? some.entries()
                : response instanceof Response.Entries all ? all : null;
        if (entries == null || entries.entries().size() != together.size()) {
            together.forEach(wanted -> wanted.complete(null));
            return;
        }
        reads.recordResponse(entries);
        for (int i = 0; i < together.size(); i++) {
            boolean kept = response instanceof Response.LeasedEntries some
                    && some.cacheable().get(i);
            together.get(i).complete(new Result(entries.entries().get(i), kept));
        }
    }
}
