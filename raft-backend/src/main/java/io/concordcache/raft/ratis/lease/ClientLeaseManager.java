package io.concordcache.raft.ratis.lease;

import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.lease.IndexBudget;
import io.concordcache.raft.lease.Invalidation;
import io.concordcache.raft.lease.SubLeases;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.log.DurableFiles;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.JvmHeap;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The clock, the messages and the waiting for {@link SubLeases}: clients of this member answer linearizable reads from their own
 * memory, and no entry of the log counts as known here before they have dropped what it changes. Thread-safe.
 */
public final class ClientLeaseManager implements RatisStateMachine.LogWatch {
    private static final Logger LOG = Log.of(ClientLeaseManager.class);
    /** There while clients may have leases that a next life of this member would not know of. */
    private static final String FILE = "client-leases";

    private static final int MOST_COPIES = 100_000;
    /** So many drops go to a client on the thread that writes; if it answers none of them, the next go on another. */
    private static final int UNANSWERED = 64;
    /** A client that is granted nothing asks again after so long. */
    private static final Duration NEVER = Duration.ofMinutes(1);
    /** Clients are forgotten that have not asked for so many leases. */
    private static final int FORGOTTEN = 10;

    private record Waiter(long index, CompletableFuture<Void> done) {}

    private static final class Client {
        private volatile Caller caller;
        private volatile long asked;
        private final AtomicInteger unanswered = new AtomicInteger();

        Client(Caller caller, long asked) {
            this.caller = caller;
            this.asked = asked;
        }
    }

    private final Duration longest;
    private final LongUnaryOperator own;
    private final ScheduledExecutorService scheduler;
    private final Runnable confirmed;
    private final IndexBudget budget;
    private final @Nullable Path file;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final AtomicBoolean waking = new AtomicBoolean();
    private final ExecutorService sender = Executors.newCachedThreadPool(Threads.daemon("concord-drops"));
    /** Null until the log is open. */
    private volatile @Nullable SubLeases leases;

    private volatile boolean marked;
    private volatile boolean ended;

    /**
     * Grants leases of this length at most; none if it is zero.
     *
     * @param own for how many nanoseconds this member may count on its own lease at a time
     * @param directory where a next life of this member finds that there were leases; null if it knows nothing of this one
     * @param confirmed runs when more of the log may be confirmed; must not wait
     * @param pool counts the index of the clients' copies
     */
    public ClientLeaseManager(
            Duration longest,
            LongUnaryOperator own,
            ScheduledExecutorService scheduler,
            @Nullable Path directory,
            Runnable confirmed,
            BufferPool pool) {
        BufferPool.BorrowingAccount index = pool.borrowingAccount();
        this.budget = new IndexBudget(JvmHeap.layout(), index::limit, index::add);
        this.longest = longest;
        this.own = own;
        this.scheduler = scheduler;
        this.file = directory == null ? null : directory.resolve(FILE);
        this.confirmed = confirmed;
    }

    /** The log goes up to there; called before this member tells anybody of it. */
    @Override
    public synchronized void opened(long lastIndex) {
        if (longest.isZero() || leases != null) {
            return;
        }
        SubLeases granting =
                new SubLeases(own, new SecureRandom().nextLong(), longest.toNanos(), MOST_COPIES, lastIndex, budget);
        if (file != null && Files.exists(file)) {
            granting.forgot(Math.max(longest.toNanos(), marked(file)), System.nanoTime());
        }
        leases = granting;
    }

    // Clients

    /** Answers a client that asks for a lease, or for more time. */
    public Response.Granted grant(String client, long lease, Caller caller) {
        SubLeases granting = leases;
        if (granting == null || ended || !mark()) {
            return new Response.Granted(SubLeases.NONE, NEVER.toNanos(), null);
        }
        long now = System.nanoTime();
        Client known = clients.computeIfAbsent(client, name -> new Client(caller, now));
        known.caller = caller;
        known.asked = now;
        clients.values().removeIf(each -> now - each.asked > FORGOTTEN * longest.toNanos());
        SubLeases.Granted granted = granting.renew(client, lease, now);
        Invalidation surplus = granted.surplus();
        return new Response.Granted(granted.lease(), granted.nanos(), surplus == null ? null : response(surplus));
    }

    /** Leaves a mark for the next life of this member; false if that cannot be. */
    private boolean mark() {
        return marked || file == null || markNow(file);
    }

    /** How long the leases of an earlier life were at most, in nanoseconds. */
    private static long marked(Path mark) {
        try {
            return Long.parseLong(Files.readString(mark).strip());
        } catch (IOException | NumberFormatException e) {
            LOG.debug("taken for leases as long as those of now", e);
            return 0;
        }
    }

    private synchronized boolean markNow(Path mark) {
        try {
            DurableFiles.replace(mark, String.valueOf(longest.toNanos()).getBytes(StandardCharsets.UTF_8));
            marked = true;
            return true;
        } catch (IOException e) {
            LOG.debug("clients get no leases", e);
            return false;
        }
    }

    /**
     * Notes that a client may keep what was just read for it; false if it must not.
     *
     * @param applied up to where the log was applied before
     */
    public boolean keep(long lease, long cacheId, Bytes key, long applied, long expiresAtMillis) {
        SubLeases granting = leases;
        return granting != null
                && granting.keep(lease, new Slot(cacheId, key), applied, expiresAtMillis, System.nanoTime());
    }

    /** A client has dropped what it was told to, or has ended its lease. */
    public void dropped(long lease, long number, boolean served, Caller caller) {
        SubLeases granting = leases;
        if (granting == null) {
            return;
        }
        if (number == 0) {
            granting.ended(lease);
        } else {
            granting.dropped(lease, number, served);
        }
        clients.values().stream()
                .filter(client -> client.caller.equals(caller))
                .forEach(client -> client.unanswered.set(0));
        look();
    }

    private void tell(List<Invalidation> drops) {
        for (Invalidation drop : drops) {
            Client client = clients.get(drop.client());
            if (client == null) {
                continue; // its lease runs out
            }
            Response news = response(drop);
            if (client.unanswered.incrementAndGet() <= UNANSWERED) {
                client.caller.tell(news);
            } else {
                try {
                    sender.execute(() -> client.caller.tell(news));
                } catch (RejectedExecutionException e) {
                    LOG.debug("the store is closing", e);
                }
            }
        }
        if (!drops.isEmpty()) {
            wakeLater();
        }
    }

    private static Response.Drop response(Invalidation drop) {
        return new Response.Drop(drop.lease(), drop.number(), drop.keys(), drop.caches(), drop.everything());
    }

    public SubLeases.Counts counts() {
        SubLeases granting = leases;
        return granting == null ? new SubLeases.Counts(0, 0, 0, 0) : granting.counts();
    }

    // The log

    @Override
    public void appending(long index, LogEntry entry) {
        SubLeases granting = leases;
        if (granting != null) {
            tell(granting.appending(index, entry.leaderMillis(), entry.commands(), System.nanoTime()));
        }
    }

    /** Up to which index of the log no client serves what it has changed; {@link Long#MAX_VALUE} for all of it. */
    public long confirmed() {
        SubLeases granting = leases;
        return granting == null ? Long.MAX_VALUE : granting.confirmed(System.nanoTime());
    }

    /** Completes when {@link #confirmed} has come there: when clients have answered, or their leases are over. */
    public CompletableFuture<Void> await(long index) {
        if (confirmed() >= index) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(index, new CompletableFuture<>());
        synchronized (waiters) {
            waiters.add(waiter);
        }
        look();
        return waiter.done;
    }

    private void look() {
        long upTo = confirmed();
        List<Waiter> served = new ArrayList<>();
        boolean left;
        synchronized (waiters) {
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
        confirmed.run();
        if (left || upTo != Long.MAX_VALUE) {
            wakeLater();
        }
    }

    /** Looks again when the next lease has ended. */
    private void wakeLater() {
        SubLeases granting = leases;
        if (granting == null || !waking.compareAndSet(false, true)) {
            return;
        }
        long nanos = granting.untilNextEnd(System.nanoTime());
        if (nanos == 0) {
            waking.set(false);
            return;
        }
        try {
            var unused = scheduler.schedule(
                    () -> {
                        waking.set(false);
                        look();
                    },
                    nanos,
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            waking.set(false); // the store is closing
        }
    }

    /** A snapshot that goes up to this index takes the place of the log. Waits for the clients, or the end of their leases. */
    void replacing(long lastIndex) {
        SubLeases granting = leases;
        if (granting != null) {
            tell(granting.replacing(lastIndex, System.nanoTime()));
            awaitEnd(longest);
        }
    }

    @Override
    public void diverged() {
        callBack();
    }

    /** Calls all leases back; the member is not to count on its own any more. Does not wait. */
    void callBack() {
        SubLeases granting = leases;
        if (granting != null) {
            tell(granting.callBack(System.nanoTime()));
        }
    }

    /** Calls all leases back, and waits until clients have answered or the leases are over. */
    public void callBackAll() {
        callBack();
        var unused = awaitEnd(longest);
    }

    /** Waits until no client has a lease, and no longer than that; returns whether there is none. */
    private boolean awaitEnd(Duration patience) {
        SubLeases granting = leases;
        if (granting == null || granting.areOver(System.nanoTime())) {
            return true;
        }
        try {
            await(Long.MAX_VALUE - 1).get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            LOG.debug("clients have leases yet", e);
        }
        return granting.areOver(System.nanoTime());
    }

    /** Grants no more, and calls back what there is; returns whether all that has ended in this time. */
    boolean end(Duration patience) {
        ended = true;
        callBack();
        boolean over = awaitEnd(patience);
        if (over && marked && file != null) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.debug("the next start waits for leases that have ended", e);
            }
        }
        sender.shutdown();
        return over;
    }
}
