package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.link.ResponseStream;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Reads a cache's keys or a backup from a member, as a stream. Thread-safe; its methods block. */
final class BulkReader {
    /** How many chunks of a backup may be in flight. */
    private static final int AHEAD = 8;
    /**
     * The timeouts for the first chunk of a backup, before which the member writes its whole state, and for each later
     * one.
     */
    private static final long COPY_SECONDS = 600;

    private static final long CHUNK_SECONDS = 60;
    private final ServerPool servers;
    private final MemberChannels channels;
    private final Duration operationTimeout;

    BulkReader(ServerPool servers, MemberChannels channels, Duration operationTimeout) {
        this.servers = servers;
        this.channels = channels;
        this.operationTimeout = operationTimeout;
    }

    /** @param checkAvailable throws if the wait should end early */
    Iterator<Bytes> keys(StreamRequest.Keys request, Runnable checkAvailable) {
        Response all = servers.withFailover(
                operationTimeout,
                ServerPool.attemptTimeout(operationTimeout),
                checkAvailable,
                (asked, timeout) -> keysFrom(asked, request, timeout, checkAvailable));
        return ((Response.Keys) all).keys().iterator();
    }

    /** Returns all keys or the member's failure. The timeout applies to each message, so it does not limit the size of a cache. */
    private Response keysFrom(Member asked, StreamRequest.Keys request, Duration timeout, Runnable checkAvailable)
            throws ExecutionException, TimeoutException, InterruptedException {
        List<Bytes> all = new ArrayList<>();
        AtomicLong deadline = new AtomicLong(System.nanoTime() + timeout.toNanos());
        CompletableFuture<Response> end = new CompletableFuture<>();
        ResponseStream[] stream = new ResponseStream[1];
        stream[0] = channels.stream(
                asked,
                request,
                response -> {
                    if (response instanceof Response.Keys some) {
                        all.addAll(some.keys());
                        deadline.set(System.nanoTime() + timeout.toNanos());
                        stream[0].request(1);
                    } else if (ResponseMapper.toException(response) != null) {
                        end.complete(response);
                    }
                },
                failure -> {
                    if (failure == null) {
                        end.complete(new Response.Keys(all));
                    } else {
                        end.completeExceptionally(new IOException(failure.getMessage(), failure));
                    }
                });
        stream[0].request(2);
        boolean isUnavailable = true;
        try {
            Response last = await(end, deadline, checkAvailable);
            isUnavailable = ResponseMapper.toException(last) instanceof StoreUnavailableException;
            return last;
        } finally {
            if (isUnavailable) {
                stream[0].abandon();
                servers.streamFailed(asked);
            }
        }
    }

    private static Response await(CompletableFuture<Response> end, AtomicLong deadline, Runnable checkAvailable)
            throws ExecutionException, TimeoutException, InterruptedException {
        while (true) {
            long until = deadline.get();
            try {
                return CircuitBreaker.poll(end, until - System.nanoTime(), checkAvailable);
            } catch (TimeoutException e) {
                if (deadline.get() == until) {
                    throw new TimeoutException("timed out waiting for the keys");
                }
            }
        }
    }

    void copyTo(OutputStream out) throws IOException {
        Member asked = servers.current();
        // Holds responses, and finally an Optional of the failure.
        BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
        try (ResponseStream stream = channels.stream(
                asked,
                new StreamRequest.Backup(),
                answers::add,
                failure -> answers.add(Optional.ofNullable(failure)))) {
            stream.request(AHEAD);
            Object answer = next(answers, COPY_SECONDS, asked);
            while (answer instanceof Response response) {
                StoreException refused = ResponseMapper.toException(response);
                if (refused != null) {
                    throw refused;
                }
                if (response instanceof Response.BackupChunk chunk) {
                    out.write(chunk.bytes().unwrap());
                }
                stream.request(1);
                answer = next(answers, CHUNK_SECONDS, asked);
            }
            if (answer instanceof Optional<?> failure && failure.isPresent()) {
                throw new StoreUnavailableException(
                        "backup failed: " + asked + " stopped responding", (Throwable) failure.get());
            }
        } catch (StoreUnavailableException e) {
            servers.streamFailed(asked);
            throw e;
        }
    }

    private static Object next(BlockingQueue<Object> answers, long seconds, Member asked) {
        try {
            Object answer = answers.poll(seconds, TimeUnit.SECONDS);
            if (answer == null) {
                throw new StoreUnavailableException("backup failed: no data for " + seconds + " s from " + asked);
            }
            return answer;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("backup failed: interrupted", e);
        }
    }
}
