package io.concordcache.raft.client;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.near.Invalidation;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.near.RecentReads;
import io.concordcache.raft.near.SubLeaseGrant;
import io.concordcache.raft.node.ExitHook;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Drives {@link LeasedNearCache} with a clock and messages: requests and renews a lease from the current member while
 * linearizable reads arrive and for the keep-alive time after the last one, and applies that member's invalidations.
 * Thread-safe; only {@link #close} blocks.
 */
final class ClientLease implements MemberChannels.Listener, ExitHook.Task {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** How long to wait before retrying after a rejection, as when access is denied. */
    private static final long REJECTED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** After this many consecutive requests without a lease, reads no longer wait for the next one. */
    private static final int MAX_AWAITED_REFUSALS = 2;

    /** The shortest delay of a background renewal. Each consecutive refusal adds as much. */
    private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long RELEASE_MILLIS = 300;

    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final Host host;
    private final long longest;
    private final ClientCounters counters;
    private final ScheduledExecutorService scheduler;
    private final RecentReads reads = new RecentReads();
    private final String name = UUID.randomUUID().toString();
    private final LeasedNearCache copies;
    /** The member that received the last lease request; null if there was none. */
    private final AtomicReference<@Nullable Member> grantor = new AtomicReference<>();

    private final AtomicLong reportedHits = new AtomicLong();

    /** Whether the last request yielded a lease that has not been counted as lapsed. */
    private final AtomicBoolean wasLeased = new AtomicBoolean();

    private volatile CompletableFuture<?> lastRequest = DONE;
    private volatile CompletableFuture<?> lastRelease = DONE;

    /** Consecutive requests that yielded no lease. */
    private final AtomicInteger refusals = new AtomicInteger();

    private volatile long keepAliveNanos;

    /** The rest of the client, as its lease needs it. No method blocks. */
    interface Host {
        /** See {@link ServerPool#current}. */
        Member current();

        /** See {@link ServerPool#use}. */
        boolean use(Member member);

        /** See {@link ServerPool#failOver}. */
        void failOver(Member failed);

        boolean isInOutage();

        CompletableFuture<Response> call(Member member, Request request, Duration timeout);

        /** Returns the hits that a renewal reports. */
        Request.AccessSample takeHits();

        /** Returns the time of the {@link LeaseClock}. */
        long nanos();
    }

    /** @param settings their read lease must not be zero */
    ClientLease(Host host, ClientSettings settings, ClientCounters counters, ScheduledExecutorService scheduler) {
        this.host = host;
        this.scheduler = scheduler;
        this.counters = counters;
        this.longest = settings.readLease().toNanos();
        this.keepAliveNanos = TimeUnit.NANOSECONDS.convert(settings.readLeaseKeepAlive());
        this.copies = new LeasedNearCache(TIMEOUT.toNanos());
    }

    /** Releases the lease when the JVM exits, unless it was closed before. */
    void releaseAtExit() {
        if (!ExitHook.add(this)) {
            keepAliveNanos = 0;
        }
    }

    LeasedNearCache nearCache() {
        return copies;
    }

    /** Returns whether this member grants the lease. Compares addresses, because the member's id may have been discovered since. */
    boolean isGrantor(Member member) {
        Member asked = grantor.get();
        return asked != null && asked.address().equals(member.address());
    }

    /** Requests or renews the lease if that is due. Called before each read. */
    void onRead(long now) {
        reads.record(now);
        renewIfDue(now);
    }

    /** Returns whether reads, rather than the keep-alive, have held the lease at this time or later. */
    boolean wasReadingAt(long time) {
        return copies.isLeasedAt(time) && reads.anyWithin(longest, time);
    }

    /** Each response schedules one check, which does nothing if a read has sent the next request before it. */
    private void scheduleKeepAlive(long now) {
        if (keepAliveNanos > 0) {
            long delay = Math.max(copies.nanosUntilLeaseRequest(now), (1L + refusals.get()) * BACKOFF_NANOS);
            try {
                var _ = scheduler.schedule(this::keepAlive, delay, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    private void keepAlive() {
        long now = host.nanos();
        if (reads.anyWithin(keepAliveNanos, now) && !host.isInOutage()) {
            renewIfDue(now);
        }
    }

    private void renewIfDue(long now) {
        LeasedNearCache.LeaseRequest ask = copies.nextLeaseRequest(now);
        if (ask != null) {
            send(ask);
        }
    }

    /**
     * Requests a lease from the member in use if there is none. Returns a future that completes when waiting for it no longer pays off.
     * Called before a read goes to a member.
     */
    CompletableFuture<?> acquire() {
        Member current = host.current();
        Member before = grantor.get();
        if (before != null && !isGrantor(current) && grantor.compareAndSet(before, current)) {
            release(before);
        }
        long now = host.nanos();
        renewIfDue(now);
        return copies.isLeasedAt(now) || refusals.get() >= MAX_AWAITED_REFUSALS ? DONE : lastRequest;
    }

    private void send(LeasedNearCache.LeaseRequest ask) {
        Member asked = host.current();
        boolean isOther = !isGrantor(asked);
        Member before = grantor.getAndSet(asked);
        if (before != null && isOther) {
            release(before);
            renewIfDue(host.nanos());
            return;
        }
        if (!copies.isLeasedAt(ask.since()) && wasLeased.getAndSet(false)) {
            counters.lapsedLeases.increment();
        }
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        lastRequest = done;
        var _ = request(asked, ask.lease())
                .exceptionally(failure -> new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", failure.toString()))
                .thenCompose(response -> onLeaseResponse(asked, ask, response))
                .whenComplete((nothing, failure) -> done.complete(null));
    }

    private CompletableFuture<Response> request(Member asked, long lease) {
        long hits = counters.localHits();
        Request request = new Request.ResumableLease(
                name, lease, Math.max(0, hits - reportedHits.getAndSet(hits)), host.takeHits());
        return host.call(asked, request, TIMEOUT);
    }

    /**
     * Makes this member the one in use, and yields whether it did. A valid lease keeps serving until that member has granted the next
     * one, and is kept if it grants none.
     */
    CompletableFuture<Boolean> moveTo(Member next) {
        long since = host.nanos();
        if (!copies.isLeasedAt(since)) {
            return CompletableFuture.completedFuture(host.use(next));
        }
        Request request =
                new Request.ResumableLease(name, SubLeaseGrant.NO_LEASE, 0, new Request.AccessSample(Map.of()));
        return host.call(next, request, TIMEOUT)
                .thenApply(response -> response instanceof Response.LeaseGrant granted
                        && granted.lease() != SubLeaseGrant.NO_LEASE
                        && adopt(next, granted, since));
    }

    /** A read that races with this may release the new lease, and then requests another. */
    private boolean adopt(Member next, Response.LeaseGrant granted, long since) {
        long now = host.nanos();
        long nanos = Math.min(granted.nanos(), longest);
        if (now - since >= nanos || !host.use(next)) {
            sendRelease(next, granted.lease());
            return false;
        }
        Member before = grantor.getAndSet(next);
        sendRelease(before, copies.replaceLease(since, granted.lease(), nanos, now));
        onLeased(now);
        return true;
    }

    /** Stops serving entries under the current lease, and notifies the member that granted it. */
    private void release(@Nullable Member before) {
        sendRelease(before, copies.abandonLease());
    }

    private void sendRelease(@Nullable Member to, long ended) {
        if (to != null && ended != SubLeaseGrant.NO_LEASE) {
            lastRelease = host.call(to, new Request.InvalidationAck(ended, 0, false), TIMEOUT);
        }
    }

    private void onLeased(long now) {
        wasLeased.set(true);
        refusals.set(0);
        scheduleKeepAlive(now);
    }

    /** Returns the request to another member that replaces a failed one, or a completed future. */
    private CompletableFuture<?> onLeaseResponse(Member asked, LeasedNearCache.LeaseRequest ask, Response response) {
        long now = host.nanos();
        if (response instanceof Response.LeaseGrant granted) {
            boolean isLease = granted.lease() != SubLeaseGrant.NO_LEASE;
            long nanos = isLease ? Math.min(granted.nanos(), longest) : granted.nanos();
            Response.Invalidate surplus = granted.surplus();
            copies.granted(
                    ask,
                    new SubLeaseGrant(granted.lease(), nanos, surplus == null ? null : invalidation(surplus)),
                    now);
            if (surplus != null) {
                acknowledge(asked, surplus, true);
            }
        } else if (response instanceof Response.Failed failed && failed.kind() == Response.Failed.Kind.REJECTED) {
            copies.granted(ask, new SubLeaseGrant(SubLeaseGrant.NO_LEASE, REJECTED_NANOS, null), now);
        } else {
            copies.failed(ask, now);
            host.failOver(asked);
        }
        if (copies.isLeasedAt(now)) {
            onLeased(now);
            return DONE;
        }
        boolean isAwaited = refusals.incrementAndGet() < MAX_AWAITED_REFUSALS;
        if (!ResponseMapper.isAccessDenied(response)) {
            scheduleKeepAlive(now);
        }
        return isAwaited && !isGrantor(host.current()) ? acquire() : DONE;
    }

    @Override
    public void onPush(Member from, Response message) {
        if (message instanceof Response.Invalidate drop) {
            acknowledge(from, drop, copies.drop(invalidation(drop)));
        }
    }

    private Invalidation invalidation(Response.Invalidate drop) {
        return new Invalidation(name, drop.lease(), drop.number(), drop.keys(), drop.caches(), drop.everything());
    }

    private void acknowledge(Member from, Response.Invalidate drop, boolean served) {
        var _ = host.call(from, new Request.InvalidationAck(drop.lease(), drop.number(), served), TIMEOUT);
    }

    @Override
    public void onDisconnect(Member member) {
        if (isGrantor(member)) {
            release(null);
        }
    }

    /** Ends the keep-alive and releases the lease. A later read, as by another shutdown hook, requests a new one. */
    @Override
    public Runnable finish() {
        keepAliveNanos = 0;
        boolean isHeld = copies.isLeasedAt(host.nanos());
        release(grantor.get());
        CompletableFuture<?> released = isHeld ? lastRelease : DONE;
        return () -> {
            try {
                var _ = released.get(RELEASE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // the lease will expire
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** Releases the lease, so that no write waits for it. Waits briefly, or closing the connection could discard the message. */
    void close() {
        ExitHook.remove(this);
        finish().run();
    }
}
