package io.concordcache.raft.member.history;

import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes every member of a cluster record the caches that have a listener on any of them. The listener's member renews the watch, which
 * otherwise expires. Runs no timer while nothing is watched. Thread-safe.
 */
public final class Watches {
    private static final long RENEW_MILLIS = 5_000;

    /** How long a subscription or a start waits for the other members. */
    private static final long WAIT_MILLIS = 200;

    private final ChangeHistory history;
    private final PeerHistories peers;
    private final LocalListeners listeners;
    private final WatchFile file;
    private final ScheduledExecutorService scheduler;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Restores the watches of the previous run; create it before the log is replayed. */
    public Watches(
            ChangeHistory history,
            PeerHistories peers,
            LocalListeners listeners,
            WatchFile file,
            ScheduledExecutorService scheduler) {
        this.history = history;
        this.peers = peers;
        this.listeners = listeners;
        this.file = file;
        this.scheduler = scheduler;
        file.load().forEach(history::watch);
        listeners.cacheIds().forEach(history::watch);
    }

    /** Adopts the watches of the other members, before this one reports being ready. Blocks briefly. */
    public void start() {
        awaitBriefly(peers.watch(List.of(), this::record));
        file.save(history::watched);
        schedule();
    }

    /** Watches a cache on all members. Blocks briefly if it was not watched. */
    public void add(long cacheId) {
        boolean isNew = history.watch(cacheId);
        schedule();
        CompletableFuture<Void> announced = peers.watch(List.of(cacheId), theirs -> {});
        if (isNew) {
            file.save(history::watched);
            awaitBriefly(announced);
        }
    }

    /** Responds to another member; returns null for a request of another kind. */
    public @Nullable Response handle(Request request) {
        if (request instanceof StreamRequest.Watch watch) {
            record(watch.cacheIds());
            file.save(history::watched);
            return new Response.Watched(history.watched());
        }
        if (request instanceof StreamRequest.ReadChanges read) {
            history.awaitStable(); // the caller takes a page without changes for a gap
            Response.ChangePage page =
                    history.isInLog(read.after()) ? history.read(read.cacheId(), read.after(), read.until()) : null;
            return page != null && page.end().isAfter(read.after()) ? page : new Response.Done();
        }
        return null;
    }

    private static void awaitBriefly(CompletableFuture<Void> calls) {
        try {
            calls.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // the next renewal reaches the others
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void record(List<Long> cacheIds) {
        cacheIds.forEach(history::watch);
        schedule();
    }

    private void schedule() {
        if (!history.watched().isEmpty() && isScheduled.compareAndSet(false, true)) {
            try {
                var _ = scheduler.schedule(this::renew, RENEW_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    private void renew() {
        isScheduled.set(false);
        List<Long> own = Stream.concat(listeners.cacheIds().stream(), history.withReaders().stream())
                .distinct()
                .toList();
        record(own);
        history.expire();
        file.save(history::watched);
        if (!own.isEmpty()) {
            var _ = peers.watch(own, theirs -> {});
        }
    }
}
