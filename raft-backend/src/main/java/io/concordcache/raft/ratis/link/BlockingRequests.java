package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.store.concurrent.LimitedExecutor;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.LoggerFactory;

/**
 * Bounds the threads and the queue of a member's requests that may block. Each kind has its own, so that reads that wait for a quorum delay
 * neither probes nor the requests that restore it. Thread-safe.
 */
public final class BlockingRequests {
    /** The response to a request that finds no room. */
    public static final Response OVERLOADED = new Response.Failed(
            Response.Failed.Kind.UNAVAILABLE, "", "too many requests are waiting on this member; retry later");

    private static final RateLimitedLogger REFUSED =
            new RateLimitedLogger(LoggerFactory.getLogger(BlockingRequests.class));
    private static final int THREADS = 192;
    private static final Duration STALL_TIME = Duration.ofMillis(100);
    private static final int MAX_QUEUED_BYTES = Link.MAX_MESSAGE_BYTES;

    /** Each request counts as at least this large, which bounds their number. */
    private static final int MIN_BYTES = 4 << 10;

    private record Lane(Executor executor, Semaphore room) {}

    private final Executor threads;
    private final Map<Object, Lane> lanes = new ConcurrentHashMap<>();

    /** @param threads has a thread for each task */
    public BlockingRequests(Executor threads) {
        this.threads = threads;
    }

    /** Returns the underlying pool, for tasks that their caller bounds. */
    Executor threads() {
        return threads;
    }

    /** Queues the task that serves a request of this encoded size. Returns false if there is no room. Does not block. */
    public boolean offer(Request request, int bytes, Runnable task) {
        Lane lane = lanes.computeIfAbsent(
                kindOf(request),
                kind -> new Lane(new LimitedExecutor(threads, THREADS, STALL_TIME), new Semaphore(MAX_QUEUED_BYTES)));
        int permits = Math.max(MIN_BYTES, bytes);
        if (!lane.room.tryAcquire(permits)) {
            REFUSED.warn("refused a {} request of {} bytes, because too many are waiting", request.name(), bytes);
            return false;
        }
        lane.executor.execute(() -> {
            lane.room.release(permits);
            task.run();
        });
        return true;
    }

    /** Weaker read levels stay available without a quorum. */
    private static Object kindOf(Request request) {
        if (request instanceof StreamRequest.Keys keys) {
            return List.of(StreamRequest.Keys.class, keys.level());
        }
        return request instanceof Request.Read read ? read.level() : request.getClass();
    }
}
