package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.lease.IndexBudget;
import io.concordcache.raft.lease.SubLeases;
import io.concordcache.raft.near.Invalidation;
import io.concordcache.raft.near.SubLeaseGrant;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.statemachine.LogObserver;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives {@link SubLeases} with a clock, messages and waits. Clients of this member serve linearizable reads from their
 * near caches, so the member acknowledges a log entry only after they have invalidated the keys that it changes.
 * Thread-safe.
 */
public final class ClientLeaseManager implements LogObserver {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLeaseManager.class);
    private static final int MAX_NEAR_ENTRIES = 1_000_000;
    /** How long a client waits before it retries a refused lease request. */
    private static final Duration REFUSAL_BACKOFF = Duration.ofMinutes(1);
    /** A client that has not renewed for this many lease periods is forgotten. */
    private static final int MAX_IDLE_PERIODS = 10;

    private record Waiter(long index, CompletableFuture<Void> done) {}

    /** The member that grants the leases. No method blocks. */
    public interface Grantor {
        /** Returns the nanoseconds that remain of its own lease, or {@link Long#MAX_VALUE} if it needs none. */
        long remainingNanos();

        /** Called when the confirmed index may have advanced. */
        void confirmed();

        /** Returns the time of its monotonic clock. */
        long nanoTime();
    }

    /** A client's connection, and the time of its last lease request. */
    private record Client(Caller caller, long asked) {}

    private final Duration longest;
    private final Grantor grantor;
    private final ScheduledExecutorService scheduler;
    private final IndexBudget budget;
    private final LeaseMarker marker;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final LongAdder localHits = new LongAdder();
    private final LongAdder remoteReads = new LongAdder();
    private final AtomicBoolean waking = new AtomicBoolean();
    /** The number of unfinished calls of {@link #withoutLeases}. */
    private final AtomicInteger suspensions = new AtomicInteger();

    /** Null until the log is open, and if leases are disabled and were before the restart too. */
    private volatile @Nullable SubLeases leases;

    /** The longest lease that a client may hold, including those from before a restart with another setting. */
    private volatile Duration longestHeld;

    private volatile boolean marked;
    private volatile boolean ended;

    /**
     * Grants leases of at most {@code longest}; none if it is zero.
     *
     * @param pool accounts for the index of the clients' near-cache entries
     */
    public ClientLeaseManager(
            Duration longest,
            Grantor grantor,
            ScheduledExecutorService scheduler,
            LeaseMarker marker,
            BufferPool pool) {
        BufferPool.BorrowingAccount index = pool.borrowingAccount();
        this.budget = new IndexBudget(JvmHeap.layout(), index::limit, index::add);
        this.longest = longest;
        this.longestHeld = longest;
        this.grantor = grantor;
        this.scheduler = scheduler;
        this.marker = marker;
    }

    /** Called with the log's last index, before this member reports it to anyone. */
    @Override
    public synchronized void opened(long lastIndex) {
        SubLeases earlier = leases;
        if (earlier != null) { // the Raft server has restarted, possibly from a snapshot of another member
            sendInvalidations(earlier.replacing(lastIndex, grantor.nanoTime()));
            return;
        }
        Duration beforeRestart = marker.read();
        if (longest.isZero() && beforeRestart == null) {
            return;
        }
        SubLeases granting = new SubLeases(
                now -> grantableNanos(),
                new SecureRandom().nextLong(),
                longest.toNanos(),
                MAX_NEAR_ENTRIES,
                lastIndex,
                budget);
        if (beforeRestart != null) {
            longestHeld = Collections.max(List.of(longest, beforeRestart));
            granting.awaitEarlierLeases(longestHeld.toNanos(), grantor.nanoTime());
        }
        leases = granting;
        if (beforeRestart != null) {
            wakeLater();
        }
    }

    /** Runs under the lock of the leases, so that no grant slips in after {@link #revokeAll}. */
    private long grantableNanos() {
        return ended || suspensions.get() > 0 ? 0 : grantor.remainingNanos();
    }

    // Clients

    /** Returns whether leases are enabled, and this member is not shutting down. */
    public boolean isGranting() {
        return leases != null && !longest.isZero() && !ended;
    }

    /**
     * Makes a client fail over while this member shuts down, so that its hits need not wait until the connection closes.
     *
     * @throws StoreUnavailableException if this member has stopped granting leases
     */
    public void requireRunning() {
        if (ended) {
            throw new StoreUnavailableException("this member is shutting down; use another member");
        }
    }

    /** Handles a client's request to get, renew or resume a lease. */
    public Response.LeaseGrant grant(Request.ResumableLease request, Caller caller) {
        localHits.add(Math.max(0, request.localHits()));
        SubLeases granting = leases;
        if (granting == null || !isGranting() || !ensureMarker(granting)) {
            return new Response.LeaseGrant(SubLeaseGrant.NO_LEASE, REFUSAL_BACKOFF.toNanos(), null);
        }
        long now = grantor.nanoTime();
        clients.put(request.client(), new Client(caller, now));
        clients.values().removeIf(each -> now - each.asked > MAX_IDLE_PERIODS * longest.toNanos());
        SubLeaseGrant granted = granting.renew(request.client(), request.lease(), grantor.nanoTime());
        Invalidation surplus = granted.surplus();
        return new Response.LeaseGrant(granted.lease(), granted.nanos(), surplus == null ? null : response(surplus));
    }

    /** Writes the marker if necessary. Returns false if that fails. */
    private boolean ensureMarker(SubLeases granting) {
        return marked || writeMarker(granting);
    }

    private synchronized boolean writeMarker(SubLeases granting) {
        if (!marked) {
            marked = marker.write(granting.allLeasesEnded(grantor.nanoTime()) ? longest : longestHeld);
        }
        return marked;
    }

    /**
     * Registers a value that was just read for a client. Returns false if the client must not cache it.
     *
     * @param applied the applied index before the read
     */
    public boolean registerRead(long lease, long cacheId, Bytes key, long applied, long expiresAtMillis) {
        SubLeases granting = leases;
        return granting != null
                && granting.tryRegister(lease, new Slot(cacheId, key), applied, expiresAtMillis, grantor.nanoTime());
    }

    /** Handles a client's acknowledgement of an invalidation, or the release of its lease if {@code number} is 0. */
    public void invalidated(long lease, long number, boolean served, Caller caller) {
        SubLeases granting = leases;
        if (granting == null) {
            return;
        }
        if (number == 0) {
            granting.releaseLease(lease);
        } else {
            granting.acknowledge(lease, number, served);
        }
        caller.client().invalidationAcknowledged(number, grantor.nanoTime());
        completeWaiters();
    }

    private void sendInvalidations(List<Invalidation> drops) {
        for (Invalidation drop : drops) {
            Client client = clients.get(drop.client());
            if (client == null) {
                continue; // its lease will expire
            }
            client.caller.client().invalidationSent(drop.number(), grantor.nanoTime(), longest.toNanos());
            client.caller.push(response(drop));
        }
        if (!drops.isEmpty()) {
            wakeLater();
        }
    }

    private static Response.Invalidate response(Invalidation drop) {
        return new Response.Invalidate(drop.lease(), drop.number(), drop.keys(), drop.caches(), drop.everything());
    }

    /** See {@link SubLeases#sequence}. */
    public long sequence() {
        SubLeases granting = leases;
        return granting == null ? 0 : granting.sequence();
    }

    /**
     * Totals of this member's clients since it started.
     *
     * @param localHits keys that their near caches served, as of their last lease requests
     * @param remoteReads keys that they read from this member
     */
    public record Usage(long localHits, long remoteReads, long lapsedLeases) {}

    public Usage usage() {
        SubLeases granting = leases;
        return new Usage(
                localHits.sum(), remoteReads.sum(), granting == null ? 0 : granting.lapses(grantor.nanoTime()));
    }

    public void countRemoteReads(int keys) {
        remoteReads.add(keys);
    }

    public SubLeases.Counts counts() {
        SubLeases granting = leases;
        return granting == null ? new SubLeases.Counts(0, 0, 0, 0) : granting.counts();
    }

    // Log events

    @Override
    public void appending(long index, LogEntry entry, CacheState state) {
        SubLeases granting = leases;
        if (granting != null) {
            if (state.shards().hasPartitions()) {
                entry.commands().forEach(command -> reportRelease(command, state, granting));
            }
            sendInvalidations(granting.appending(
                    index, entry.leaderMillis(), withChunksResolved(entry.commands(), state), grantor.nanoTime()));
        }
    }

    private static void reportRelease(Command command, CacheState state, SubLeases granting) {
        if (command instanceof Command.Sharding sharding && sharding.step() instanceof ShardCommand.Release release) {
            Partition partition = state.shards().partition(release.partitionId());
            Partition.Outgoing move = partition == null ? null : partition.outgoing();
            if (move != null && move.move() == release.move()) {
                granting.releasing(release.partitionId(), move);
            }
        }
    }

    /**
     * Treats the last chunk of a command as a clear of its cache, where that is known, so that it revokes no lease. That of an import
     * changes no read.
     */
    private static List<Command> withChunksResolved(List<Command> commands, CacheState state) {
        List<Command> resolved = commands;
        for (int i = 0; i < commands.size(); i++) {
            Bytes first =
                    commands.get(i) instanceof Command.Part part && part.isLast() ? state.firstChunkOf(part) : null;
            Long cacheId = first == null ? null : CommandCodec.soleCache(first);
            if (cacheId != null || (first != null && CommandCodec.importTarget(first) != null)) {
                resolved = new ArrayList<>(resolved);
                resolved.set(i, cacheId == null ? new ControlCommand.Tick() : new Command.Clear(cacheId));
            }
        }
        return resolved;
    }

    /**
     * Returns the index up to which no client serves overwritten values, or {@link Long#MAX_VALUE} for the whole log.
     */
    public long confirmed() {
        SubLeases granting = leases;
        return granting == null ? Long.MAX_VALUE : granting.confirmed(grantor.nanoTime());
    }

    /** Completes when {@link #confirmed} reaches this index, through acknowledgements or the expiry of leases. */
    public CompletableFuture<Void> await(long index) {
        if (confirmed() >= index) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        synchronized (waiters) {
            waiters.add(waiter);
        }
        completeWaiters();
        return waiter.done;
    }

    private void completeWaiters() {
        List<Waiter> served = new ArrayList<>();
        long upTo;
        boolean left;
        synchronized (waiters) {
            // The index falls when an entry is held back, so a value from before a waiter was added says nothing about
            // that waiter.
            upTo = confirmed();
            for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
                Waiter waiter = each.next();
                if (waiter.index <= upTo) {
                    each.remove();
                    served.add(waiter);
                }
            }
            left = !waiters.isEmpty();
        }
        served.forEach(waiter -> waiter.done.complete(null));
        grantor.confirmed();
        if (left || upTo != Long.MAX_VALUE) {
            wakeLater();
        }
    }

    /** Schedules another check for when the next lease expires. */
    private void wakeLater() {
        SubLeases granting = leases;
        if (granting == null || !waking.compareAndSet(false, true)) {
            return;
        }
        // Also if it is 0: the last lease may have expired since the waiters were checked.
        long nanos = granting.nanosUntilNextExpiry(grantor.nanoTime());
        try {
            var _ = scheduler.schedule(
                    () -> {
                        waking.set(false);
                        completeWaiters();
                    },
                    nanos,
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            waking.set(false); // the store is closing
        }
    }

    /**
     * Called before a snapshot up to this index replaces the log. Blocks until clients acknowledge or their leases
     * expire.
     */
    void replacing(long lastIndex) {
        SubLeases granting = leases;
        if (granting != null) {
            sendInvalidations(granting.replacing(lastIndex, grantor.nanoTime()));
            awaitEnd(longestHeld);
        }
    }

    @Override
    public void diverged() {
        revokeAll();
    }

    /** Revokes all client leases, so that clients must revalidate their entries. Does not block. */
    public void revokeAll() {
        SubLeases granting = leases;
        if (granting != null) {
            sendInvalidations(granting.revokeAll(grantor.nanoTime()));
        }
    }

    /**
     * Revokes all client leases, blocks until the clients acknowledge or the leases expire, and then starts the action. Grants no lease
     * until the action has completed.
     *
     * @throws StoreUnavailableException if the wait was interrupted; the action has not started then
     */
    public CompletableFuture<?> withoutLeases(Supplier<CompletableFuture<?>> action) {
        suspensions.incrementAndGet();
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        try {
            revokeAll();
            if (!awaitEnd(longestHeld)) {
                throw new StoreUnavailableException("not done: clients still hold read leases; try again");
            }
            done = action.get();
            return done;
        } finally {
            var _ = done.whenComplete((result, failure) -> suspensions.decrementAndGet());
        }
    }

    /** Waits until no client holds a lease or the timeout elapses. Returns whether none holds one. */
    private boolean awaitEnd(Duration timeout) {
        SubLeases granting = leases;
        if (granting == null || granting.allLeasesEnded(grantor.nanoTime())) {
            return true;
        }
        try {
            await(Long.MAX_VALUE - 1).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("clients still hold leases", e);
        }
        return granting.allLeasesEnded(grantor.nanoTime());
    }

    /** Stops granting leases and revokes the current ones. Returns whether all have ended within the timeout. */
    boolean shutDown(Duration timeout) {
        ended = true;
        revokeAll();
        boolean over = awaitEnd(timeout);
        if (over && leases != null) {
            marker.delete();
        }
        return over;
    }
}
