package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.link.ResponseStream;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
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
import org.jspecify.annotations.Nullable;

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
    Iterator<Bytes> keys(Request.Keys request, Runnable checkAvailable) {
        List<Bytes> all = new ArrayList<>();
        CompletableFuture<@Nullable StoreException> end = new CompletableFuture<>();
        Member asked = servers.current();
        ResponseStream[] stream = new ResponseStream[1];
        stream[0] = channels.stream(
                asked,
                request,
                response -> {
                    StoreException failure = ResponseMapper.toException(response);
                    if (failure != null) {
                        end.complete(failure);
                    } else if (response instanceof Response.Keys some) {
                        all.addAll(some.keys());
                        stream[0].request(1);
                    }
                },
                failure -> end.complete(
                        failure == null
                                ? null
                                : new StoreUnavailableException("not read: " + asked + " does not respond", failure)));
        stream[0].request(2);
        StoreException failure;
        try {
            failure = CircuitBreaker.<@Nullable StoreException>poll(end, operationTimeout.toNanos(), checkAvailable);
        } catch (StoreUnavailableException e) {
            failure = e;
        } catch (TimeoutException | ExecutionException e) {
            failure = new StoreUnavailableException("not read: timed out waiting for the keys from " + asked, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = new StoreUnavailableException("not read: interrupted", e);
        }
        if (failure != null) {
            stream[0].abandon();
            if (failure instanceof StoreUnavailableException) {
                servers.streamFailed(asked);
            }
            throw failure;
        }
        return all.iterator();
    }

    void copyTo(OutputStream out) throws IOException {
        Member asked = servers.current();
        // Holds responses, and finally an Optional of the failure.
        BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
        try (ResponseStream stream = channels.stream(
                asked, new Request.Backup(), answers::add, failure -> answers.add(Optional.ofNullable(failure)))) {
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
