package io.concordcache.hibernate.store;

import io.concordcache.hibernate.config.ApplicationLoader;
import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.ManagerUri;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.adapter.StoreCacheHandle;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to the store that the regions of one session factory share. A failed read is a miss, as is every read
 * during an outage and until the {@link RegionRecovery} is complete. Thread-safe.
 */
public final class StoreConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreConnection.class);

    /** The maximum number of loads in flight; further loads are dropped. */
    private static final int MAX_OFFERED = 4_096;

    /** The delay between attempts to create regions in a full store. */
    private static final Duration FULL_RETRY_DELAY = Duration.ofSeconds(2);

    private final CacheStore store;
    private final Runnable closeStore;
    private final RegionSettings settings;
    private final ConcordSettings storeSettings;
    private final AllowedClasses allowed;
    private final Set<String> reportedKeys = ConcurrentHashMap.newKeySet();
    private final long owner = new SecureRandom().nextLong();
    private final AtomicLong lockSequence = new AtomicLong();
    private final AtomicLong generation = new AtomicLong();
    private final AtomicInteger offered = new AtomicInteger();
    private final StoreFailures failures;
    private final LockClient locks;

    /** Null on a single node, and if it is switched off. */
    private final @Nullable ReadDeadline deadline;

    /** Regions that were destroyed, or could not be opened yet. */
    private final Set<RegionHandle> reopening = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isRetryDue = new AtomicBoolean();
    private final RetryTimer timer;
    private final LoadQueue loads;
    private final RecentLoads recentLoads = new RecentLoads();
    private final StandingLocks standing;
    private final LevelGate guardLevel;
    private final RoleClearer clearer;
    private final RegionRecovery recovery;
    private final CacheStore.Subscription outages;
    private volatile boolean isClosed;
    private volatile boolean isPrivate;
    private volatile long lastUntracedWrite;

    /** The classes allowed in values. */
    private record AllowedClasses(FilterMode mode, List<String> patterns) {}

    private StoreConnection(
            CacheStore store,
            Runnable closing,
            RegionSettings settings,
            ConcordSettings storeSettings,
            AllowedClasses admitted) {
        this.store = store;
        this.timer = new RetryTimer(store);
        this.loads = new LoadQueue(timer, this::submit);
        this.closeStore = closing;
        this.settings = settings;
        this.storeSettings = storeSettings;
        this.allowed = admitted;
        this.clearer = new RoleClearer(store, this::newLockId);
        this.recovery = new RegionRecovery(store, clearer, timer, settings.lockTimeout());
        this.failures = new StoreFailures(store);
        Duration readTimeout = settings.readTimeout();
        this.deadline = readTimeout == null || !store.isClustered()
                ? null
                : new ReadDeadline(store, readTimeout, RegionSettings.PREFIX + "read-timeout");
        this.locks = new LockClient(
                store,
                settings,
                timer,
                failures,
                new LockClient.Repairs(roles -> clear(roles, ClearCause.OUTAGE), this::clearLater));
        this.standing = new StandingLocks(
                store, locks, timer, new StandingLocks.Counters(this::newLockId, this::generation, this::now));
        this.guardLevel = new LevelGate(() -> store.shardState().level(), this::generation, this::runLater);
        this.outages = store.onOutageChange(this::outageChanged);
        if (store.outage() != null) {
            recovery.request();
        } else {
            guardLevel.check();
        }
    }

    /** Also requests a recovery when an outage starts, so that no read slips in between its end and this callback. */
    private void outageChanged() {
        var _ = timer.schedule(this::reopenAll, Duration.ZERO);
        recovery.request();
    }

    /**
     * Opens the store that the settings name, or uses the one that they supply.
     *
     * @throws CacheException if the store cannot be opened
     */
    public static StoreConnection open(RegionSettings settings) {
        CacheStore given = settings.store();
        FilterMode filter = settings.filter();
        if (given != null) {
            AllowedClasses admitted = new AllowedClasses(filter == null ? FilterMode.DEFAULT : filter, List.of());
            ConcordSettings ofStore = Objects.requireNonNullElseGet(settings.storeSettings(), SettingsLoader::defaults);
            return new StoreConnection(given, () -> {}, settings, ofStore, admitted);
        }
        try {
            ConcordSettings ofUri = settingsOfUri(settings);
            SettingsLoader.warnOfUnreadFiles(settings.uri(), ApplicationLoader.current(), ofUri);
            // Two session factories may use different databases, so they share a store only if they name it.
            Object owner = settings.hasExplicitUri() || !NodeRegistry.canBePrivate(ofUri.node()) ? null : new Object();
            NodeRegistry.Node node = owner == null
                    ? NodeRegistry.open(ManagerUri.decode(settings.uri()), ofUri.node())
                    : NodeRegistry.open(settings.uri(), owner, ofUri.node());
            AllowedClasses admitted =
                    new AllowedClasses(filter == null ? ofUri.filterMode() : filter, ofUri.serializationAllow());
            StoreConnection opened = new StoreConnection(node.store(), node::close, settings, ofUri, admitted);
            opened.isPrivate = owner != null;
            return opened;
        } catch (ConfigurationException | StartException e) {
            throw new CacheException(RegionSettings.PREFIX + "uri=" + settings.uri() + ": " + e.getMessage(), e);
        }
    }

    /** As {@link #open}, but returns null instead of starting a store that no other process can reach. */
    public static @Nullable StoreConnection openIfShared(RegionSettings settings) {
        return settings.store() == null
                        && NodeRegistry.canBePrivate(settingsOfUri(settings).node())
                ? null
                : open(settings);
    }

    private static ConcordSettings settingsOfUri(RegionSettings settings) {
        return SettingsLoader.ofThisProcess()
                .withMicroProfileConfig(ApplicationLoader.current())
                .load(settings.uri(), StoreConnection.class.getClassLoader(), null);
    }

    /** Returns the settings with which the store was opened; the defaults if they are unknown. */
    public ConcordSettings storeSettings() {
        return storeSettings;
    }

    /** Follows a write that the {@link MissLog} knows nothing about, and must not blame on another instance. */
    public void onUntracedWrite() {
        lastUntracedWrite = now();
    }

    public long lastUntracedWrite() {
        return lastUntracedWrite;
    }

    /** Returns whether no other session factory can use the store. */
    public boolean isPrivate() {
        return isPrivate;
    }

    public CacheStore store() {
        return store;
    }

    /** Resolves a region's settings, and warns once about each ignored key. See {@link RegionConfiguration#resolve}. */
    public RegionConfiguration configure(String qualified, String name, RegionSettings.Kind kind) {
        RegionConfiguration configuration = RegionConfiguration.resolve(settings, storeSettings, qualified, name, kind);
        List<String> unreported =
                configuration.ignoredKeys().stream().filter(reportedKeys::add).toList();
        if (!unreported.isEmpty()) {
            LOG.warn(
                    "Region {} ignores {}: regions take only bounds, TTL and near-cache size from 'caches', and the"
                            + " timestamps region takes no bounds and no TTL",
                    qualified,
                    String.join(", ", unreported));
        }
        return configuration;
    }

    /**
     * Returns a filter that allows the given classes and those that the store's and the session factory's settings
     * allow.
     */
    public ClassFilter classFilter(List<String> patterns, Class<?>... types) {
        List<String> all = new ArrayList<>(patterns);
        all.addAll(allowed.patterns);
        all.addAll(settings.allowedClasses());
        return ClassFilter.of(allowed.mode, all, types);
    }

    /**
     * Sets the outbox that records changes committed without locks, and is replayed when the store is available again.
     */
    public void setOutbox(Outbox to) {
        recovery.setOutbox(to);
    }

    /** Names the regions that are cleared when the store has lost writes. */
    public void clearAfterRollbacks(Supplier<List<? extends RegionHandle>> regions) {
        recovery.setRegions(regions);
    }

    /** Returns the outbox, or null unless the policy is {@link LockFailurePolicy#OUTBOX}. */
    public @Nullable Outbox outbox() {
        return recovery.outbox();
    }

    /**
     * Returns whether a region may be read and filled now. Does not block; a region that is not open is opened in the
     * background.
     */
    public boolean isUsable(RegionHandle region) {
        if (!region.isOpen()) {
            reopenLater(region);
            return false;
        }
        return recovery.isComplete();
    }

    /** Records that a region's cache was replaced, as after a restart of the store that also lost its locks. */
    public void regionRecreated() {
        generation.incrementAndGet();
    }

    /** Returns a number that changes with each {@link #regionRecreated} and each rollback, which both lose locks. */
    public long generation() {
        return generation.get() + store.rollbacks();
    }

    /** Returns whether a write may lock guards in place of a query space, because the store refuses the readers that ignore them. Does not block. */
    public boolean allowsGuards() {
        return guardLevel.isReached();
    }

    public LockId newLockId() {
        return new LockId(owner, lockSequence.getAndIncrement());
    }

    /** Returns the timestamp for a transaction that starts now, without a network call. */
    public long now() {
        // Both timestamps belong to applied entries. A client gets the load timestamp with every response, even before
        // it has seen an entry.
        return Math.max(store.lastStamp(), store.loadStamp()) + 1;
    }

    /**
     * Advances a client's {@link #now} past its own clear, whose outcome has no timestamp; otherwise the store would
     * reject the loads of the next transactions. Invalidates the empty key, which no region uses, and waits for the
     * outcome.
     */
    public void syncClock(long cacheId) {
        try {
            var _ = store.execute(new LoadCommand.Invalidate(new Slot(cacheId, Bytes.EMPTY)));
        } catch (StoreException e) {
            LOG.debug("The first loads after a clear may not be cached", e);
        }
    }

    /** Runs a read, and returns null if it fails or the region is not usable. */
    public <T> @Nullable T read(RegionHandle region, Supplier<@Nullable T> read) {
        if (!isUsable(region)) {
            return null;
        }
        try {
            T result = read.get();
            return recovery.coversRollbacks() ? result : null; // this read may have revealed one
        } catch (StoreException e) {
            if (StoreCacheHandle.isMissing(e)) {
                reopenLater(region);
            } else if (!ReadDeadline.isCauseOf(e)) {
                failures.warn(
                        "Region " + region.getName() + " cannot be read; sessions read from the database instead", e);
            }
            return null;
        }
    }

    /** As {@link #read}, within the read deadline. Null never proves that a key is absent. */
    public <T> @Nullable T readInTime(RegionHandle region, Supplier<@Nullable T> read) {
        ReadDeadline limit = deadline;
        return limit == null ? read(region, read) : read(region, () -> limit.<@Nullable T>call(read));
    }

    /** Waits for requests that a read depends on; the read deadline starts again with each response. Returns false after a timeout. */
    public boolean awaitInTime(CompletableFuture<?>... requests) {
        return deadline == null
                ? BestEffort.await(CompletableFuture.allOf(requests))
                : Arrays.stream(requests).allMatch(deadline::await);
    }

    /** Runs a task that a read depends on. After the read deadline it continues in the background, and its failure is ignored. */
    public void runInTime(Runnable task) {
        if (deadline == null) {
            task.run();
            return;
        }
        CompletableFuture<@Nullable RuntimeException> end = new CompletableFuture<>();
        runLater(() -> {
            try {
                task.run();
                end.complete(null);
            } catch (RuntimeException e) {
                end.complete(e);
            }
        });
        RuntimeException failure = awaitInTime(end) ? end.join() : null;
        if (failure != null) {
            throw failure;
        }
    }

    /** See {@link ReadDeadline#isBypassing}. */
    public boolean isSlow() {
        return deadline != null && deadline.isBypassing();
    }

    /** Opens a region in the background, as soon as there is no outage. */
    public void reopenLater(RegionHandle region) {
        if (reopening.add(region)) {
            var _ = timer.schedule(this::reopenAll, Duration.ZERO);
        }
    }

    /**
     * Opens the pending regions. After a failure, the region's next use triggers another attempt. In a full store that
     * may be too late for a writer, so the attempt is also rescheduled.
     */
    private void reopenAll() {
        for (RegionHandle region : List.copyOf(reopening)) {
            if (store.outage() != null) {
                return;
            }
            reopening.remove(region);
            try {
                region.reopen();
            } catch (StoreException | CacheException e) {
                failures.warn("Region " + region.getName() + " cannot be opened yet", e);
                if (StoreFailures.isFull(e) && reopening.add(region) && isRetryDue.compareAndSet(false, true)) {
                    var _ = timer.schedule(
                            () -> {
                                isRetryDue.set(false);
                                reopenAll();
                            },
                            FULL_RETRY_DELAY);
                }
            }
        }
    }

    /** Sends a best-effort command. Returns null if it was dropped without being sent. */
    public @Nullable CompletableFuture<List<Outcome>> offer(RegionHandle region, Command command) {
        if (!acceptsLoad(region)) {
            return null;
        }
        offered.incrementAndGet();
        return store.submit(command).whenComplete((outcomes, failure) -> onOfferCompleted(region, failure));
    }

    public LockClient locks() {
        return locks;
    }

    public StandingLocks standing() {
        return standing;
    }

    public LeaseGate lease() {
        return locks.lease();
    }

    public RoleClearer clearer() {
        return clearer;
    }

    /** Returns whether the store can tell at a commit which rows others have changed. It cannot if they may commit with neither a lock nor the outbox lease. */
    public boolean detectsConflicts() {
        return settings.allCommitsLockOrLease();
    }

    /** Returns whether no transaction holds a key's lock, or has written it at or after a timestamp. Waits for the store, and returns false if that cannot tell. */
    public boolean isUnwritten(RegionHandle region, Bytes key, long since) {
        if (!detectsConflicts() || !lease().allowsChecks() || !isUsable(region)) {
            return false;
        }
        LockId id = newLockId();
        List<WriteCheck> checks = List.of(new WriteCheck(region.slot(key), false, since));
        try {
            Outcome outcome = store.execute(
                    new SoftLockCommand.SoftLock(id, locks().timeoutMillis(), List.of(), List.of(), List.of(), checks));
            return outcome.status() == Outcome.Status.HELD && outcome.beforeValue() == null;
        } catch (StoreException _) {
            return false;
        } finally {
            locks().abandon(id);
        }
    }

    public RecentLoads recentLoads() {
        return recentLoads;
    }

    /** Runs a task that may block on the background thread, unless the connection is closed. */
    public void runLater(Runnable task) {
        var _ = timer.schedule(task, Duration.ZERO);
    }

    /** The same after a delay. */
    public Future<?> runLater(Runnable task, Duration delay) {
        return timer.schedule(task, delay);
    }

    /** Waits for an unlock within the read deadline. After a timeout, nobody waits for it again. */
    public void awaitUnlock(UnlockIndex.Entry unlock) {
        if (deadline == null && settings.readTimeout() != null) {
            BestEffort.await(unlock.done(), ReadDeadline.MIN_ADAPTIVE_MILLIS); // it may go to another factory's cluster
        } else {
            awaitInTime(unlock.done());
        }
        unlock.remove();
    }

    public LoadQueue loads() {
        return loads;
    }

    /** Returns whether a load may be queued now, rather than dropped. */
    public boolean acceptsLoad(RegionHandle region) {
        return isUsable(region) && offered.get() < MAX_OFFERED;
    }

    private void submit(List<LoadQueue.Load> batch) {
        List<CompletableFuture<List<Outcome>>> results = offerAll(
                batch.stream().map(LoadQueue.Load::region).toList(),
                batch.stream().map(LoadQueue.Load::command).toList());
        for (int i = 0; i < batch.size(); i++) {
            LoadQueue.Load load = batch.get(i);
            var _ = results.get(i).whenComplete((outcomes, failure) -> {
                if (failure == null) {
                    if (outcomes.get(0).status() == Outcome.Status.HELD) {
                        recentLoads.add(outcomes.get(0).afterVersion(), load.origin());
                    }
                    load.outcomes().complete(outcomes);
                } else {
                    load.outcomes().completeExceptionally(failure);
                }
            });
        }
    }

    /** Sends best-effort commands, each of the region at its position, in as few log entries as possible. */
    List<CompletableFuture<List<Outcome>>> offerAll(List<RegionHandle> regions, List<? extends Command> commands) {
        List<CompletableFuture<List<Outcome>>> sent = store.submitLoads(commands);
        offered.addAndGet(commands.size());
        List<CompletableFuture<List<Outcome>>> counted = new ArrayList<>(sent.size());
        for (int i = 0; i < sent.size(); i++) {
            RegionHandle region = regions.get(i);
            counted.add(sent.get(i).whenComplete((_, failure) -> onOfferCompleted(region, failure)));
        }
        return counted;
    }

    private void onOfferCompleted(RegionHandle region, @Nullable Throwable failure) {
        offered.decrementAndGet();
        if (failure != null
                && Causes.of(failure) instanceof RequestRejectedException e
                && StoreFailures.isTooLarge(e)) {
            failures.warnTooLarge(region, e);
        } else if (failure != null && StoreFailures.isFull(failure)) {
            failures.warn(
                    "Loads are not cached while the store is full (region " + region.getName() + ")",
                    Causes.of(failure));
        }
    }

    /** Registers a transaction that is about to commit without a lock. */
    public RegionRecovery.UnlockedWrite beginUnlockedWrite() {
        return recovery.begin();
    }

    /** Clears roles now if the store is available, and otherwise as {@link #clearLater} does. */
    public void clear(Set<RoleHandle> roles, ClearCause cause) {
        for (RoleHandle role : roles) {
            try {
                evict(role, RoleLock.ALL, cause);
            } catch (StoreException | CacheException e) {
                clearLater(Set.of(role));
            }
        }
    }

    /**
     * Removes entries of a role outside a transaction.
     *
     * @throws CacheException if the store does not acknowledge that
     */
    public void evict(RoleHandle role, RoleLock extent, ClearCause cause) {
        inRegion(role.region(), cacheId -> clearer.clear(cacheId, role, extent, cause));
        role.region().afterClear();
    }

    /** Clears roles as soon as the store is available; this node does not read until then. Does not block. */
    public void clearLater(Set<RoleHandle> roles) {
        roles.forEach(recovery::requestClear);
    }

    /**
     * Executes an eviction or a clear outside a transaction.
     *
     * @param command creates the command from the id of the region's cache
     * @throws CacheException if the store does not acknowledge it
     */
    public void execute(RegionHandle region, LongFunction<Command> command) {
        inRegion(region, cacheId -> store.execute(command.apply(cacheId)));
    }

    private static void inRegion(RegionHandle region, LongFunction<Outcome> eviction) {
        try {
            if (eviction.apply(region.cacheId()).status() == Outcome.Status.NO_CACHE) {
                region.reopen(); // another node may have recreated and filled it
                var _ = eviction.apply(region.cacheId());
            }
        } catch (StoreException e) {
            throw new CacheException(
                    "the store did not acknowledge an eviction from region " + region.getName()
                            + ", which may or may not have taken effect; retry it: " + e.getMessage(),
                    e);
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        loads.flush();
        standing.close();
        locks.close();
        outages.close();
        Outbox written = outbox();
        if (written != null) {
            written.close();
        }
        timer.close();
        recovery.close();
        closeStore.run();
    }
}
