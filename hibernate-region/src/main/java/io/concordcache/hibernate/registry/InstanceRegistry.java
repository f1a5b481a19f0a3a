package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.WriterGate;
import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.hibernate.store.ChangeReplay;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.Outbox;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.StoreFailures;
import io.concordcache.hibernate.transaction.ChangeSink;
import io.concordcache.hibernate.write.WritePlan;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a session factory in the registry of its store, on a thread of its own. Thread-safe. */
public final class InstanceRegistry implements WriterGate, AutoCloseable {
    /** The name of the registry's cache, as if it were a region. */
    public static final String REGION = "concord-registry";

    private static final Logger LOG = LoggerFactory.getLogger(InstanceRegistry.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How long a start, or the first read after the profile has grown, waits for the other instances. */
    private static final Duration ACKNOWLEDGEMENT_WAIT = Duration.ofSeconds(1);

    /** Each step that a round repeats has been overtaken by another member's. */
    private static final int STEPS_PER_ROUND = 20;

    private final RegionContext context;
    private final StoreConnection store;
    private final String cacheName;
    private final Admission admission;
    private final Semaphore wakeups = new Semaphore(0);
    private final ForeignInterests foreign = new ForeignInterests(wakeups::release);
    private final Map<String, RegionHandle> regions = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> nextRound = new CompletableFuture<>();

    /** When this instance has last tried to read the registry, on the {@link LeaseClock}. */
    private volatile long triedNanos = LeaseClock.nanos() - Membership.LEASE.toNanos();

    /** Until when this instance relies on its last reading of the registry, on the {@link LeaseClock}. */
    private volatile long listedUntilNanos = LeaseClock.nanos();

    private volatile boolean isClosed;

    public InstanceRegistry(RegionContext context) {
        this.context = context;
        store = context.store();
        cacheName = CacheDefinition.nameOfRegion(context.qualify(REGION));
        admission = new Admission(context);
        RegionHandle timestamps = ProfileAnalyzer.timestampsOf(context);
        if (timestamps != null) {
            regions.put(timestamps.cacheName(), timestamps); // an unlock must not name a space twice
        }
    }

    /** Registers this instance, and waits a limited time until it may cache. */
    public void start() {
        var _ = admission.refresh();
        DaemonThreads.newThread("concord-hibernate-registry", this::run).start();
        awaitReading();
        await(() -> !isProbed() || admission.isComplete(), ACKNOWLEDGEMENT_WAIT);
    }

    private void run() {
        Duration lockTimeout = context.settings().lockTimeout();
        try (RegistryCache cache = new RegistryCache(store.store(), cacheName, wakeups::release)) {
            CacheStore.Subscription outages = store.store().onOutageChange(wakeups::release);
            try (outages) {
                Membership membership = new Membership(cache, foreign, lockTimeout, this::invalidate);
                while (!isClosed) {
                    CompletableFuture<Boolean> round = nextRound;
                    wakeups.drainPermits();
                    Duration pause = runRound(membership);
                    triedNanos = LeaseClock.nanos();
                    nextRound = new CompletableFuture<>();
                    round.complete(true);
                    var _ = isClosed || wakeups.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                }
                if (store.store().outage() == null) {
                    membership.leave();
                }
            }
        } catch (StoreException | InterruptedException e) {
            LOG.debug("This instance stays in {} until its heartbeat expires", cacheName, e);
        } finally {
            ended.complete(true);
        }
    }

    /** Returns the time until the next round. */
    private Duration runRound(Membership membership) {
        if (store.store().outage() != null) {
            return Membership.RENEWAL;
        }
        // An earlier declaration would lack the database's name, so that it would count as new and clear the regions.
        boolean isProbed = isProbed();
        try {
            var _ = admission.refresh();
            Profile profile = admission.profile();
            return runSteps(membership, profile, isProbed ? profile : Profile.EMPTY) && isProbed
                    ? Membership.RENEWAL
                    : RETRY_DELAY;
        } catch (RuntimeException | Error e) { // without this thread, commits would ignore later declarations
            LOG.debug("The registry {} is not available", cacheName, e);
            if (!(e instanceof StoreException) && !isClosed) {
                context.warnOnce("Reads go to the database while this instance cannot update " + cacheName + ": " + e);
            }
        }
        return RETRY_DELAY;
    }

    private boolean isProbed() {
        return context.database().baseline() != null;
    }

    /** Returns whether nothing remains to do until the next renewal. */
    private boolean runSteps(Membership membership, Profile covered, Profile wanted) {
        Declaration own = new Declaration(
                context.database().name(), context.settings().invalidateOnly() ? Profile.EMPTY : wanted);
        try {
            for (int step = 0; step < STEPS_PER_ROUND && !isClosed; step++) {
                Membership.Grant grant = membership.step(own, covered);
                if (grant != null) {
                    listedUntilNanos = grant.untilNanos();
                    admission.grant(wanted.minus(grant.pending()), grant.untilNanos());
                    return grant.pending().isEmpty();
                }
            }
            return false;
        } catch (RequestRejectedException e) {
            if (!isLasting(e)) {
                throw e;
            }
            context.warnOnce("This instance cannot use the cache " + cacheName + " (" + e.reason()
                    + "), so application versions that cache different data may read stale entries while they run side by side."
                    + " Create that cache without bounds, and let the application read and write it");
            admission.grant(covered, LeaseClock.nanos() + Membership.LEASE.toNanos());
            return true;
        }
    }

    /** A store that was set up for a release without a registry may have no room or no permission for one. */
    private static boolean isLasting(RequestRejectedException e) {
        return e.reason() == RequestRejectedException.Reason.FORBIDDEN
                || e.reason() == RequestRejectedException.Reason.TOO_MANY_CACHES
                || StoreFailures.isTooLarge(e);
    }

    private void invalidate(Set<Target> targets) {
        ChangeReplay.invalidate(
                store,
                targets.stream()
                        .map(target -> new Outbox.Item(handleOf(target), target.isSpace() ? target.key() : null))
                        .toList(),
                ClearCause.EVICTION);
    }

    private RoleHandle handleOf(Target target) {
        RegionHandle region = regions.computeIfAbsent(target.cacheName(), _ -> new ForeignRegion(store, target));
        return target.isSpace()
                ? RoleHandle.ofRegion(region)
                : new RoleHandle(region, target.role(), target.key(), false);
    }

    /** Waits only at the start, and after the whole process has been suspended. */
    private void awaitReading() {
        if (!hasTriedRecently() && store.store().outage() == null) {
            await(this::hasTriedRecently, store.store().operationTimeout());
            triedNanos = LeaseClock.nanos();
        }
    }

    private boolean hasTriedRecently() {
        return LeaseClock.nanos() - triedNanos < Membership.LEASE.toNanos();
    }

    private void await(BooleanSupplier isDone, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        CompletableFuture<Boolean> round = nextRound;
        if (!isDone.getAsBoolean()) {
            wakeups.release();
        }
        while (!isDone.getAsBoolean()
                && store.store().outage() == null
                && !Thread.currentThread().isInterrupted()
                && BestEffort.await(round, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()))) {
            round = nextRound;
        }
    }

    @Override
    public boolean allows(RoleHandle role) {
        return isComplete() || admission.allows(Target.of(role));
    }

    @Override
    public boolean allowsSpace(RegionHandle timestamps, Bytes space) {
        return isComplete() || admission.allows(Target.ofSpace(timestamps, space));
    }

    @Override
    public boolean knowsLayouts() {
        return LeaseClock.nanos() - listedUntilNanos < 0;
    }

    private boolean isComplete() {
        if (admission.refresh() && isProbed()) {
            await(admission::isComplete, ACKNOWLEDGEMENT_WAIT);
        }
        return admission.isComplete();
    }

    /**
     * Adds what a commit outdates in the caches of other versions. No instance starts to cache anything else until the result is run.
     *
     * @param peers the session factories on the same regions that see this commit too, and so invalidate their own entries
     * @return what to run once, when the database can no longer commit
     */
    public Runnable beginCommit(Set<TableChange> changes, List<InstanceRegistry> peers, ChangeSink locks) {
        awaitReading();
        ForeignInterests.Snapshot known = foreign.beginCommit();
        if (changes.contains(WritePlan.ANY_TABLE)) {
            add(without(peers, known.all()).targets(), locks);
        } else if (!known.all().isEmpty()) {
            changes.forEach(change ->
                    add(without(peers, known.on(change.table())).targetsOf(change), locks));
        }
        return known::endCommit;
    }

    private static Profile without(List<InstanceRegistry> peers, Profile all) {
        Profile rest = all;
        for (InstanceRegistry peer : peers) {
            rest = rest.minus(peer.admission.profile());
        }
        return rest;
    }

    private void add(Set<Target> targets, ChangeSink locks) {
        for (Target target : targets) {
            if (target.isSpace()) {
                locks.addKey(handleOf(target), target.key());
            } else {
                locks.addRole(handleOf(target));
            }
        }
    }

    /** Leaves the registry, and waits a limited time for that. */
    @Override
    public void close() {
        isClosed = true;
        wakeups.release();
        var _ = BestEffort.await(ended);
    }
}
