package io.concordcache.raft.member.memory;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.evict.Bound;
import io.concordcache.raft.evict.Evictions;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.Channels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps bounded caches within their bounds, and the store within its memory budget. On the leader: writes to the log what {@link Evictions} choose, all that is due
 * at once, and again until it is done. Elsewhere: tells the leader from time to time what was read here.
 *
 * <p>While evictions are on their way, a cache exceeds its bounds by what other entries of the log bring meanwhile. An eviction
 * names the version that it removes, so it does no harm if it comes after a later write of its key.
 */
public final class Evictor {
    private static final Logger LOG = Log.of(Evictor.class);
    /** So often the policy hears of reads, or sooner when there are many. */
    private static final long TELL_MILLIS = 100;

    private static final long TELL_SOON_MILLIS = 10;
    private static final Duration TELL_TIMEOUT = Duration.ofSeconds(1);
    /** What a message tells at most; under more load the policy hears of a part of the reads. */
    private static final int TELL_BYTES = 64 << 10;

    /** So long few evictions wait for others: each round is an entry of the log. */
    private static final long COLLECT_MILLIS = 2;

    /** Evictions in one command at most: readers wait while one over several keys is applied. */
    private static final int BATCH = 64;

    private static final int BATCH_BYTES = 256 << 10;

    private static final long FENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The leader as this member knows it. */
    public interface Lead {
        boolean isHere();

        @Nullable
        Member member();
    }

    private final Evictions evictions = new Evictions(this::manyReads, this::evicting);
    private final EvictionLogger log = new EvictionLogger();
    private final MemoryPressure pressure;
    private final GroupCommit commit;
    private final Channels channels;
    private final ScheduledExecutorService scheduler;
    private final Supplier<CacheState> state;
    private final Lead lead;
    /** Whether {@link #tell} is to come: it does while there are reads to tell of, or evictions that failed. */
    private final AtomicBoolean telling = new AtomicBoolean();

    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean collecting = new AtomicBoolean();
    /** Told last; of the timer's thread. */
    private CompletableFuture<?> told = CompletableFuture.completedFuture(null);

    /** Chosen and not yet sent, by cache and key: a key has one place, and its newest version counts. */
    private final Map<Long, Map<Bytes, Command.Write>> due = new LinkedHashMap<>();

    private int inFlight;
    private long lastFenceNanos = System.nanoTime() - FENCE_NANOS;

    /** Takes the state as it is now from {@code state}. */
    public Evictor(
            GroupCommit commit,
            Channels channels,
            ScheduledExecutorService scheduler,
            Supplier<CacheState> state,
            Lead lead,
            MemoryPressure pressure) {
        this.pressure = pressure;
        this.commit = commit;
        this.channels = channels;
        this.scheduler = scheduler;
        this.state = state;
        this.lead = lead;
    }

    /** An entry was read here; costs a reader little. */
    public void used(long cacheId, Bytes key) {
        evictions.used(cacheId, key, state);
        if (!telling.get()) {
            tellLater();
        }
    }

    private void tellLater() {
        once(telling, this::tell, TELL_MILLIS);
    }

    private void manyReads() {
        once(woken, this::tell, TELL_SOON_MILLIS);
    }

    /** Does this in a while, unless it is to be done already. */
    private void once(AtomicBoolean scheduled, Runnable task, long millis) {
        if (scheduled.compareAndSet(false, true)) {
            try {
                var unused = scheduler.schedule(
                        () -> {
                            scheduled.set(false);
                            task.run();
                        },
                        millis,
                        TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // the store is closing
            }
        }
    }

    /** On the timer's thread; what fails is lost, and the next time goes on. */
    private void tell() {
        try {
            if (tellLeader()) {
                tellLater();
            }
        } catch (RuntimeException e) {
            LOG.debug("the leader was not told what was read here", e);
        }
    }

    /** Whether there may be more to tell. */
    private boolean tellLeader() {
        Member leader = lead.member();
        CacheState now = state.get();
        if (lead.isHere()) {
            evictions.takeReads(Integer.MAX_VALUE, now).forEach(evictions::learnReads);
            send(); // what failed before
            return false;
        }
        if (leader == null || !told.isDone()) {
            return true;
        }
        Map<Long, List<Bytes>> keys = evictions.takeReads(TELL_BYTES, now);
        if (keys.isEmpty()) {
            return false;
        }
        told = channels.call(leader, new Request.Used(keys), TELL_TIMEOUT);
        return true;
    }

    /** Another member tells what was read there; of no use unless this one leads. */
    public void readElsewhere(Request.Used used) {
        if (lead.isHere()) {
            used.keys().forEach(evictions::learnReads);
        }
    }

    /** On the leader: what the log did. */
    public void applied(List<Change> changes, CacheState after) {
        if (evictions.hasShrunk() && pressure.isLow(after)) {
            evictions.restoreCapacities();
        }
        List<Command.Write> victims = evictions.applied(changes, after);
        if (victims.size() >= BATCH) {
            add(victims);
            send();
        } else if (!victims.isEmpty()) {
            add(victims);
            sendSoon();
        } else {
            checkPressure(after);
        }
    }

    /** On the leader: evicts soon if the store is near its budget. */
    public void checkPressure(CacheState now) {
        if (!collecting.get() && pressure.isHigh(now)) {
            sendSoon();
        }
    }

    /** This member leads from now on. */
    public void leading(CacheState from) {
        add(evictions.restored(from));
        send();
    }

    public void notLeading() {
        evictions.retired();
        synchronized (this) {
            due.clear();
        }
    }

    private synchronized boolean isDue() {
        return !due.isEmpty();
    }

    private synchronized void add(List<Command.Write> victims) {
        for (Command.Write victim : victims) {
            due.computeIfAbsent(victim.cacheId(), id -> new LinkedHashMap<>()).put(victim.key(), victim);
        }
    }

    /** Not on the thread that applies the log: the caller whose write made it necessary would wait for it. */
    private void sendSoon() {
        once(collecting, this::send, COLLECT_MILLIS);
    }

    /** One round at a time, of all that is due, so that evictions keep pace with what makes them necessary. */
    private void send() {
        List<Command> round = new ArrayList<>();
        synchronized (this) {
            if (inFlight > 0) {
                return;
            }
            if (lead.isHere()) {
                reclaim(state.get(), round);
            }
            due.forEach((cacheId, victims) -> split(cacheId, List.copyOf(victims.values()), round));
            due.clear();
            inFlight = round.size();
        }
        for (Command command : round) {
            var unused = commit.submit(command, CommandCodec.sizeBound(command))
                    .whenComplete((outcomes, failure) -> done(command, failure));
        }
    }

    /** Guarded by this, with no round in flight: adds what the budget asks for beyond the evictions that are due. */
    private void reclaim(CacheState now, List<Command> round) {
        long excess = pressure.takeExcess(now);
        if (excess == 0) {
            return;
        }
        if (pressure.hasLargeGuards(now)) {
            now.caches().stream()
                    .map(CacheInfo::id)
                    .filter(cacheId -> now.guardBytes(cacheId) > 0)
                    .max(Comparator.comparingLong(now::guardBytes))
                    .filter(cacheId -> mayFence())
                    .ifPresent(cacheId -> round.add(new Command.FenceLoads(cacheId)));
        }
        for (Map<Bytes, Command.Write> ofCache : due.values()) {
            excess -= Evictions.heapBytes(ofCache.values(), now);
        }
        add(evictions.reclaim(excess, now));
    }

    private void evicting(CacheDefinition cache, Bound bound, int entries) {
        log.evicting(cache, bound);
        if (bound == Bound.MEMORY) {
            pressure.evicted(entries);
        }
    }

    /** A fence frees nothing of the keys that are still locked, and refuses loads: it must not be repeated without pause. */
    private boolean mayFence() {
        long now = System.nanoTime();
        if (now - lastFenceNanos < FENCE_NANOS) {
            return false;
        }
        lastFenceNanos = now;
        return true;
    }

    private static void split(long cacheId, List<Command.Write> victims, List<Command> into) {
        List<Command.Write> some = new ArrayList<>();
        long bytes = 0;
        for (Command.Write victim : victims) {
            long size = CommandCodec.sizeBound(victim);
            if (some.size() == BATCH || (!some.isEmpty() && bytes + size > BATCH_BYTES)) {
                into.add(new Command.Batch(cacheId, some));
                some.clear();
                bytes = 0;
            }
            some.add(victim);
            bytes += size;
        }
        into.add(new Command.Batch(cacheId, some));
    }

    /** What was not applied for sure is tried again with the next round: the policy has forgotten these entries. */
    private void done(Command command, @Nullable Throwable failure) {
        synchronized (this) {
            if (failure != null && lead.isHere() && command instanceof Command.Batch batch) {
                Map<Bytes, Command.Write> again = due.computeIfAbsent(batch.cacheId(), id -> new LinkedHashMap<>());
                batch.writes().forEach(victim -> again.putIfAbsent(victim.key(), victim));
            }
            inFlight--;
        }
        if (failure != null) {
            tellLater();
        } else if (isDue()) {
            sendSoon();
        } else if (lead.isHere()) {
            checkPressure(state.get());
        }
    }
}
