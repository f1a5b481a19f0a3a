package io.concordcache.hibernate.store;

import io.concordcache.hibernate.config.LockFailurePolicy;
import io.concordcache.hibernate.config.MicroProfileSettings;
import io.concordcache.hibernate.config.RegionConfiguration;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.ManagerUri;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreCacheHandle;
import io.concordcache.raft.store.StoreException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connection to the store that the regions of one session factory share. A failed read is a miss, as is every read
 * during an outage and until the {@link RegionRecovery} is complete. Thread-safe.
 */
public final class StoreConnection implements AutoCloseable {
    private static final Logger LOG = Log.of(StoreConnection.class);

    /** The maximum number of loads in flight; further loads are dropped. */
    private static final int MAX_OFFERED = 4_096;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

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
    private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
    private final Set<RegionHandle> tooLarge = ConcurrentHashMap.newKeySet();

    /** Regions that were destroyed, or could not be opened yet. */
    private final Set<RegionHandle> reopening = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isRetryDue = new AtomicBoolean();
    private final RetryTimer timer = new RetryTimer();
    private final LoadQueue loads = new LoadQueue(timer, this::submit);
    private final RoleClearer clearer;
    private final RegionRecovery recovery;
    private final CacheStore.Subscription outages;

    /** The classes allowed in values. */
    private record AllowedClasses(FilterMode mode, List<String> patterns) {}

    private StoreConnection(
            CacheStore store,
            Runnable closing,
            RegionSettings settings,
            ConcordSettings storeSettings,
            AllowedClasses admitted) {
        this.store = store;
        this.closeStore = closing;
        this.settings = settings;
        this.storeSettings = storeSettings;
        this.allowed = admitted;
        this.clearer = new RoleClearer(store, timer, this::newLockId);
        this.recovery = new RegionRecovery(store, clearer, timer, settings.lockTimeout());
        this.outages = store.onOutageChange(this::outageChanged);
        if (store.outage() != null) {
            recovery.request();
        }
    }

    /** Also requests a recovery when an outage starts, so that no read slips in between its end and this callback. */
    private void outageChanged() {
        var unused = timer.schedule(this::reopenAll, Duration.ZERO);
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
            ConcordSettings ofStore =
                    Objects.requireNonNullElseGet(settings.storeSettings(), ConcordSettings::defaults);
            return new StoreConnection(given, () -> {}, settings, ofStore, admitted);
        }
        try {
            ClassLoader loader = StoreConnection.class.getClassLoader();
            ConcordSettings ofUri = SettingsLoader.ofThisProcess()
                    .withMicroProfileConfig(MicroProfileSettings.applicationClassLoader())
                    .load(settings.uri(), loader, null);
            // Two session factories may use different databases, so they share a store only if they name it.
            Object owner = settings.hasExplicitUri() || !NodeRegistry.canBePrivate(ofUri.node()) ? null : new Object();
            NodeRegistry.Node node = owner == null
                    ? NodeRegistry.open(ManagerUri.decode(settings.uri()), ofUri.node())
                    : NodeRegistry.open(settings.uri(), owner, ofUri.node());
            AllowedClasses admitted =
                    new AllowedClasses(filter == null ? ofUri.filterMode() : filter, ofUri.serializationAllow());
            return new StoreConnection(node.store(), node::close, settings, ofUri, admitted);
        } catch (ConfigurationException | StartException e) {
            throw new CacheException(RegionSettings.PREFIX + "uri=" + settings.uri() + ": " + e.getMessage(), e);
        }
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

    /** Returns a number that changes with each {@link #regionRecreated}. */
    public long generation() {
        return generation.get();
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
            var unused = store.execute(new Command.Invalidate(new Slot(cacheId, Bytes.EMPTY)));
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
            return read.get();
        } catch (StoreException e) {
            if (StoreCacheHandle.isMissing(e)) {
                reopenLater(region);
            } else {
                warn("Region " + region.getName() + " cannot be read; sessions read from the database instead", e);
            }
            return null;
        }
    }

    /** Logs at most one warning a minute, and none during an outage, which the store logs itself. */
    private void warn(String what, Throwable why) {
        long now = System.nanoTime();
        long next = nextWarningNanos.get();
        if (store.outage() == null
                && now - next >= 0
                && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn("{}: {}", what, why.getMessage());
        }
    }

    /** Opens a region in the background, as soon as there is no outage. */
    public void reopenLater(RegionHandle region) {
        if (reopening.add(region)) {
            var unused = timer.schedule(this::reopenAll, Duration.ZERO);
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
                warn("Region " + region.getName() + " cannot be opened yet", e);
                if (isFull(e) && reopening.add(region) && isRetryDue.compareAndSet(false, true)) {
                    var unused = timer.schedule(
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

    public RoleClearer clearer() {
        return clearer;
    }

    /** Returns whether the store can tell at a commit which rows others have changed. It cannot if they may commit without a lock. */
    public boolean detectsConflicts() {
        return settings.onUnavailable() == LockFailurePolicy.FAIL && clearer.hasPrefixLocks();
    }

    public LoadQueue loads() {
        return loads;
    }

    /** Returns whether a load may be queued now, rather than dropped. */
    public boolean acceptsLoad(RegionHandle region) {
        return isUsable(region) && offered.get() < MAX_OFFERED;
    }

    private void submit(List<LoadQueue.Load> batch) {
        List<CompletableFuture<List<Outcome>>> results =
                store.submitLoads(batch.stream().map(LoadQueue.Load::command).toList());
        offered.addAndGet(batch.size());
        for (int i = 0; i < batch.size(); i++) {
            LoadQueue.Load load = batch.get(i);
            var unused = results.get(i).whenComplete((outcomes, failure) -> {
                onOfferCompleted(load.region(), failure);
                if (failure == null) {
                    load.outcomes().complete(outcomes);
                } else {
                    load.outcomes().completeExceptionally(failure);
                }
            });
        }
    }

    private void onOfferCompleted(RegionHandle region, @Nullable Throwable failure) {
        offered.decrementAndGet();
        if (failure != null && Causes.of(failure) instanceof RequestRejectedException e && isTooLarge(e)) {
            warnTooLarge(region, e);
        } else if (failure != null && isFull(failure)) {
            warn("Loads are not cached while the store is full (region " + region.getName() + ")", Causes.of(failure));
        }
    }

    /** Returns whether a command failed because the store has reached its budget. */
    public static boolean isFull(Throwable failure) {
        return Causes.of(failure) instanceof RequestRejectedException e
                && e.reason() == RequestRejectedException.Reason.STORE_FULL;
    }

    private static boolean isTooLarge(RequestRejectedException e) {
        return switch (e.reason()) {
            case KEY_TOO_LARGE, VALUE_TOO_LARGE, BATCH_TOO_LARGE -> true;
            case NO_SUCH_CACHE,
                    NO_CLUSTER,
                    STORE_CLOSED,
                    UNAUTHENTICATED,
                    FORBIDDEN,
                    TOO_MANY_CACHES,
                    PARTITIONED,
                    NOT_OWNER,
                    NOT_UNDERSTOOD,
                    STORE_FULL -> false;
        };
    }

    private void warnTooLarge(RegionHandle region, RequestRejectedException e) {
        if (tooLarge.add(region)) {
            LOG.warn(
                    "An entry of region {} is too large for the store and is read from the database each time: {}."
                            + " Raise the limit, or do not cache it",
                    region.getName(),
                    e.getMessage());
        }
    }

    /**
     * Acquires a soft lock, and waits for the outcome.
     *
     * @param failedChecks receives the indexes of the lock's checks that have found a write
     * @throws CacheException if the transaction must be rolled back
     * @throws StoreException if the store does not acknowledge the lock
     */
    public LockResult lock(Command.SoftLock lock, BitSet failedChecks) {
        try {
            Outcome outcome = store.execute(lock);
            Bytes failed = outcome.beforeValue();
            if (failed != null) {
                failedChecks.or(BitSet.valueOf(failed.unwrap()));
            }
            return switch (outcome.status()) {
                case HELD -> LockResult.YES;
                case NO_CACHE -> LockResult.NO_REGION;
                case FAILED, LOCKED, MOVED ->
                    throw new CacheException("this transaction's soft lock expired before the commit, after "
                            + settings.lockTimeout().toMillis() + " ms; it must be rolled back" + " (setting "
                            + RegionSettings.PREFIX + "lock-timeout)");
            };
        } catch (RequestRejectedException e) {
            if (isTooLarge(e) || isFull(e)) { // a full store rejects only a lock that needs several log entries
                return LockResult.TOO_LARGE;
            }
            if (e.reason() == RequestRejectedException.Reason.NOT_UNDERSTOOD
                    && lock.level() == FeatureLevel.PREFIX_LOCKS) {
                clearer.forgetLevel();
                return LockResult.NO_REGION;
            }
            throw e;
        }
    }

    /** Releases a soft lock that may be held, without waiting. */
    public void abandon(LockId id) {
        release(new Command.SoftUnlock(id, List.of(), List.of()), deadline(), Set.of());
    }

    /**
     * Applies the failure policy to a transaction whose lock was not acknowledged.
     *
     * @throws CacheException if the transaction must be rolled back
     */
    public void checkMayCommitUnlocked(StoreException e) {
        if (settings.onUnavailable() == LockFailurePolicy.FAIL) {
            throw new CacheException(
                    "the second-level cache did not acknowledge this transaction's changes, and other nodes might"
                            + " read stale data, so it must be rolled back; retry the transaction (setting "
                            + RegionSettings.PREFIX + "on-unavailable): " + e.getMessage(),
                    e);
        }
        warn("A transaction is committing without a lock in the second-level cache", e);
    }

    /** Registers a transaction that is about to commit without a lock. */
    public RegionRecovery.UnlockedWrite beginUnlockedWrite() {
        return recovery.begin();
    }

    /** The result of a soft lock request. */
    public enum LockResult {
        YES,
        /** A region was destroyed, or the store was replaced; nothing is locked. */
        NO_REGION,
        /** A key, or the request as a whole, exceeds the store's limits; nothing is locked. */
        TOO_LARGE
    }

    private long deadline() {
        return System.nanoTime() + settings.lockTimeout().toNanos();
    }

    /** A value that a transaction wrote, to be cached when its lock is released. */
    public record WrittenValue(RegionHandle region, Command.Fill fill) {
        private int size() {
            return fill.value().length();
        }
    }

    /**
     * Releases a soft lock and caches the written values, except those too large for the store. Waits up to the
     * operation timeout, then retries in the background until the lock expires.
     *
     * @param roles are cleared if the store has lost the lock, because others may then have cached the old state
     */
    public void unlock(LockId id, List<WrittenValue> written, List<Slot> marks, Set<RoleHandle> roles) {
        List<WrittenValue> largestFirst = new ArrayList<>(written);
        largestFirst.sort(Comparator.comparingInt(WrittenValue::size).reversed());
        long began = System.nanoTime();
        try {
            while (!tryUnlock(id, largestFirst, marks, roles)) {
                largestFirst.remove(0);
            }
        } catch (StoreException e) {
            LOG.warn(
                    "Releasing a soft lock failed; retrying, and reading the locked entries from the database meanwhile: {}",
                    e.getMessage());
            release(new Command.SoftUnlock(id, List.of(), marks), deadline(), roles);
        }
        roles.stream().map(RoleHandle::region).distinct().forEach(region -> region.recordWaitSince(began));
    }

    /** Returns false if the caller should retry without the first value. */
    private boolean tryUnlock(LockId id, List<WrittenValue> written, List<Slot> marks, Set<RoleHandle> roles) {
        try {
            Outcome outcome = store.execute(new Command.SoftUnlock(
                    id, written.stream().map(WrittenValue::fill).toList(), marks));
            if (outcome.status() != Outcome.Status.HELD) {
                clear(roles, ClearCause.OUTAGE);
            }
            return true;
        } catch (RequestRejectedException e) {
            if (written.isEmpty() || !(isTooLarge(e) || isFull(e))) {
                throw e;
            }
            if (isFull(e)) { // the leader drops the fills itself, unless they need several log entries
                written.subList(1, written.size()).clear();
                return false;
            }
            warnTooLarge(written.get(0).region, e);
            if (e.reason() == RequestRejectedException.Reason.BATCH_TOO_LARGE) {
                written.subList(1, written.size() / 2 + 1).clear(); // too large in total, so drop half at once
            }
            return false;
        }
    }

    private void release(Command.SoftUnlock unlock, long deadline, Set<RoleHandle> roles) {
        var unused = store.submit(unlock).whenComplete((outcomes, failure) -> {
            if (failure != null && System.nanoTime() - deadline < 0) {
                var unusedToo = timer.schedule(() -> release(unlock, deadline, roles), RetryTimer.RETRY_DELAY);
            } else if (failure != null || outcomes.get(0).status() != Outcome.Status.HELD) {
                clearLater(roles);
            }
        });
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
                var unused = eviction.apply(region.cacheId());
            }
        } catch (StoreException e) {
            throw new CacheException(
                    "the store did not acknowledge an eviction from region " + region.getName()
                            + ", which may or may not have taken effect; retry it: " + e.getMessage(),
                    e);
        }
    }

    @Override
    public void close() {
        loads.flush();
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
