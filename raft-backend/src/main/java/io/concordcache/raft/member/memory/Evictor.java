package io.concordcache.raft.member.memory;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.evict.EvictionCause;
import io.concordcache.raft.evict.EvictionPlanner;
import io.concordcache.raft.evict.EvictionPlanner.ReadRecorder;
import io.concordcache.raft.link.MemberChannels;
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
import org.slf4j.LoggerFactory;

/**
 * Keeps bounded caches within their bounds, and the store within its memory budget. The leader appends the evictions
 * that {@link EvictionPlanner} chooses, in rounds of all that are due. Other members periodically report their reads to the
 * leader.
 *
 * <p>While evictions are in flight, a cache exceeds its bounds by whatever other log entries add meanwhile. An eviction
 * names the version that it removes, so it is harmless if it follows a later write of its key.
 */
public final class Evictor {
    private static final Logger LOG = LoggerFactory.getLogger(Evictor.class);
    /** How often reads are reported to the eviction policy; sooner if there are many. */
    private static final long REPORT_MILLIS = 100;

    private static final long REPORT_SOON_MILLIS = 10;
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);
    /** The maximum size of a report; under higher load the policy sees only a sample of the reads. */
    private static final int REPORT_BYTES = 64 << 10;

    /** How long a few evictions wait to be batched with others, since each round costs a log entry. */
    private static final long COLLECT_MILLIS = 2;

    /** The maximum number of evictions per command, since readers block while a multi-key command is applied. */
    private static final int BATCH = 64;

    private static final int BATCH_BYTES = 256 << 10;

    private static final long FENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The leader as this member knows it. */
    public interface LeaderLocator {
        boolean isLocal();

        @Nullable
        Member leader();
    }

    private final EvictionPlanner evictions = new EvictionPlanner(this::scheduleEarlyReport, this::evicting);
    private final EvictionLogger log = new EvictionLogger();
    private final EvictionDemand pressure;
    private final GroupCommit commit;
    private final MemberChannels channels;
    private final ScheduledExecutorService scheduler;
    private final Supplier<CacheState> state;
    private final LeaderLocator lead;
    /** Whether {@link #report} is scheduled, as it is while there are reads to report or failed evictions to retry. */
    private final AtomicBoolean reportScheduled = new AtomicBoolean();

    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicBoolean collecting = new AtomicBoolean();
    /** The last report. Confined to the timer thread. */
    private CompletableFuture<?> lastReport = CompletableFuture.completedFuture(null);

    /** Evictions not yet sent, by cache and key; the newest version of a key replaces an older one. */
    private final Map<Long, Map<Bytes, Command.Write>> due = new LinkedHashMap<>();

    private int inFlight;
    private long lastFenceNanos = System.nanoTime() - FENCE_NANOS;

    /** @param state supplies the current state */
    public Evictor(
            GroupCommit commit,
            MemberChannels channels,
            ScheduledExecutorService scheduler,
            Supplier<CacheState> state,
            LeaderLocator lead,
            EvictionDemand pressure) {
        this.pressure = pressure;
        this.commit = commit;
        this.channels = channels;
        this.scheduler = scheduler;
        this.state = state;
        this.lead = lead;
    }

    /** Records a local read; cheap for the reader. */
    public void recordAccess(long cacheId, Bytes key) {
        evictions.recordRead(cacheId, key, state);
        ensureReport();
    }

    /** Records a local read with the cache's {@link #recorder}, which is cheaper for repeated reads. */
    public void recordAccess(ReadRecorder recorder, Bytes key) {
        recorder.record(key, state);
        ensureReport();
    }

    public ReadRecorder recorder(long cacheId) {
        return evictions.recorder(cacheId);
    }

    private void ensureReport() {
        if (!reportScheduled.get()) {
            scheduleReport();
        }
    }

    private void scheduleReport() {
        scheduleOnce(reportScheduled, this::report, REPORT_MILLIS);
    }

    private void scheduleEarlyReport() {
        scheduleOnce(woken, this::report, REPORT_SOON_MILLIS);
    }

    /** Schedules the task, unless it is already scheduled. */
    private void scheduleOnce(AtomicBoolean scheduled, Runnable task, long millis) {
        if (scheduled.compareAndSet(false, true)) {
            try {
                var _ = scheduler.schedule(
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

    /** Runs on the timer thread. A failed report is dropped, not retried. */
    private void report() {
        try {
            if (reportToLeader()) {
                scheduleReport();
            }
        } catch (RuntimeException e) {
            LOG.debug("local reads could not be reported to the leader", e);
        }
    }

    /** Returns whether there may be more to report. */
    private boolean reportToLeader() {
        Member leader = lead.leader();
        CacheState now = state.get();
        if (lead.isLocal()) {
            evictions.drainReads(Integer.MAX_VALUE, now).forEach(evictions::applyReads);
            send(); // retries failed evictions
            return false;
        }
        if (leader == null || !lastReport.isDone()) {
            return true;
        }
        Map<Long, List<Bytes>> keys = evictions.drainReads(REPORT_BYTES, now);
        if (keys.isEmpty()) {
            return false;
        }
        lastReport = channels.call(leader, new Request.AccessSample(keys), REPORT_TIMEOUT);
        return true;
    }

    /** Records the reads that another member reports; ignored unless this member is the leader. */
    public void recordRemoteReads(Request.AccessSample sample) {
        if (lead.isLocal()) {
            sample.keys().forEach(evictions::applyReads);
        }
    }

    /** Records the near-cache hits of one of this member's clients; a follower reports them with its own reads. */
    public void recordClientHits(Request.AccessSample hits) {
        if (lead.isLocal()) {
            recordRemoteReads(hits);
        } else {
            hits.keys().forEach((cacheId, keys) -> keys.forEach(key -> recordAccess(cacheId, key)));
        }
    }

    /** On the leader: updates the eviction policy with the changes of a log entry. */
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

    /** Called when this member becomes the leader. */
    public void leading(CacheState from) {
        add(evictions.onLeadershipGained(from));
        send();
    }

    public void notLeading() {
        evictions.onLeadershipLost();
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

    /** Not on the apply thread, which would delay the write that caused the eviction. */
    private void sendSoon() {
        scheduleOnce(collecting, this::send, COLLECT_MILLIS);
    }

    /** Sends one round at a time, with all due evictions, so that they keep pace with the writes. */
    private void send() {
        List<Command> round = new ArrayList<>();
        synchronized (this) {
            if (inFlight > 0) {
                return;
            }
            if (lead.isLocal()) {
                reclaim(state.get(), round);
            }
            due.forEach((cacheId, victims) -> split(cacheId, List.copyOf(victims.values()), round));
            due.clear();
            inFlight = round.size();
        }
        for (Command command : round) {
            var _ = commit.submit(command, CommandCodec.sizeBound(command))
                    .whenComplete((outcomes, failure) -> done(command, outcomes, failure));
        }
    }

    /**
     * Adds what the budget requires beyond the evictions already due. Called with the lock held and no round in flight.
     */
    private void reclaim(CacheState now, List<Command> round) {
        long excess = pressure.takeExcess(now);
        if (excess == 0) {
            return;
        }
        if (pressure.hasLargeGuards(now)) {
            now.storedCaches().stream()
                    .map(CacheInfo::id)
                    .filter(cacheId -> now.guardBytes(cacheId) > 0)
                    .max(Comparator.comparingLong(now::guardBytes))
                    .filter(cacheId -> mayFence())
                    .ifPresent(cacheId -> round.add(new LoadCommand.FenceLoads(cacheId)));
        }
        for (Map<Bytes, Command.Write> ofCache : due.values()) {
            excess -= EvictionPlanner.heapBytes(ofCache.values(), now);
        }
        add(evictions.reclaim(excess, now));
    }

    private void evicting(CacheDefinition cache, EvictionCause bound, int entries) {
        log.evicting(cache, bound);
        if (bound == EvictionCause.MEMORY) {
            pressure.evicted(entries);
        }
    }

    /** Rate-limits fences: a fence rejects loads, and frees nothing for keys that are still locked. */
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

    /**
     * Retries evictions that may not have been applied in the next round, because the policy has forgotten these
     * entries.
     */
    private void done(Command command, @Nullable List<Outcome> outcomes, @Nullable Throwable failure) {
        boolean mustRetry = false;
        synchronized (this) {
            if (lead.isLocal() && command instanceof Command.Batch batch) {
                for (int i = 0; i < batch.writes().size(); i++) {
                    Command.Write victim = batch.writes().get(i);
                    if (outcomes == null || isFrozen(victim, outcomes.get(i))) {
                        due.computeIfAbsent(batch.cacheId(), id -> new LinkedHashMap<>())
                                .putIfAbsent(victim.key(), victim);
                        mustRetry = true;
                    }
                }
            }
            inFlight--;
        }
        if (failure != null || mustRetry) {
            scheduleReport();
        } else if (isDue()) {
            sendSoon();
        } else if (lead.isLocal()) {
            checkPressure(state.get());
        }
    }

    /** Whether the victim's slot was frozen for a move, which may still be cancelled. */
    private boolean isFrozen(Command.Write victim, Outcome outcome) {
        return outcome.status() == Outcome.Status.MOVED && state.get().get(victim.cacheId(), victim.key()) != null;
    }
}
