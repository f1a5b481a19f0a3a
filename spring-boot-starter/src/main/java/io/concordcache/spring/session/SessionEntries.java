package io.concordcache.spring.session;

import io.concordcache.raft.config.CacheOwnership;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.StoreCacheHandle;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the entries of the session cache. The cache is unbounded whatever the settings say, because an
 * eviction would log a user out. Thread-safe.
 *
 * <p>A cache that was destroyed or lost is treated as empty. Only a new session recreates it, so that a backup can be
 * restored first. The cache of another application is refused with a {@link io.concordcache.raft.config.ConfigurationException}.
 */
final class SessionEntries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEntries.class);
    private static final Marshaller KEYS =
            new StandardMarshaller(ClassFilter.forTypes(String.class), SessionEntries.class.getClassLoader());
    private static final Outcome NO_CACHE = new Outcome(Outcome.Status.NO_CACHE, 0, null, 0);

    /** One write of one key. */
    record Write(String key, Condition when, Mutation then) {
        private Command.Write of(long cacheId) {
            return new Command.Write(cacheId, bytes(key), when, then);
        }
    }

    private record Opened(long cacheId, long rollbacks, EntryReader reader, CacheStore.Subscription subscription)
            implements StoreCacheHandle.Resources {
        @Override
        public void close() {
            subscription.close();
            reader.close();
        }
    }

    private final Supplier<CacheStore> opener;
    private final SessionSettings settings;
    private final CacheOwnership ownership;
    private final ChangeListener listener;

    private final StoreCacheHandle<Opened> handle = new StoreCacheHandle<>();
    private volatile @Nullable CacheStore store;
    private volatile boolean wasOpened;

    /** @param opener waits for the store; called at first use */
    SessionEntries(Supplier<CacheStore> opener, SessionSettings settings, ChangeListener listener) {
        this.opener = opener;
        this.settings = settings;
        this.ownership = CacheOwnership.of(settings.application());
        this.listener = listener;
    }

    /** Waits for the store the first time. */
    CacheStore store() {
        CacheStore known = store;
        if (known == null) {
            known = opener.get();
            store = known;
        }
        return known;
    }

    // Opening

    /**
     * Opens the cache that has the name now. Creates it if this instance has never had it open.
     *
     * @return its id; 0 if there is none
     */
    long refresh() {
        Opened now = wasOpened ? lookUp() : create();
        return now == null ? 0 : now.cacheId;
    }

    private @Nullable Opened lookUp() {
        Opened before = handle.current();
        CacheInfo cache = store().cache(settings.cache());
        if ((cache == null ? 0 : cache.id()) == (before == null ? 0 : before.cacheId)) {
            return before;
        }
        long id = cache == null ? 0 : ownership.claim(store(), cache).id();
        List<CacheInfo> caches = store().caches();
        return handle.tryReopen(store().operationTimeout(), now -> {
            if (now != null && !now.equals(before)) {
                return now; // another thread may have seen a later state
            }
            if (now != null) {
                handle.discard(); // two subscriptions at once would deliver events twice
                boolean isLost = store().checkLost(now.cacheId, now.rollbacks, caches);
                LOG.warn(
                        "The session cache '{}' was {}. Its sessions have ended, unless a backup is restored",
                        settings.cache(),
                        isLost ? "destroyed or lost" : "destroyed");
            }
            return id == 0 ? null : subscribe(id);
        });
    }

    private Opened subscribe(long id) {
        CacheStore.Subscription subscription = store().subscribe(id, listener);
        Opened now = new Opened(id, store().rollbacks(), store().reader(id, settings.near()), subscription);
        if (wasOpened) {
            listener.missed();
        }
        wasOpened = true;
        return now;
    }

    /** Looks the cache up first, because only creating it needs the admin role. */
    private @Nullable Opened create() {
        Opened now = lookUp();
        if (now != null) {
            return now;
        }
        var _ = store().execute(
                        new ControlCommand.CreateCache(ownership.mark(CacheDefinition.named(settings.cache()))));
        return lookUp();
    }

    /** @param finder supplies the cache if none is open or the open one was destroyed */
    private <T> T call(Supplier<@Nullable Opened> finder, Function<Opened, T> operation, T withoutCache) {
        try {
            Opened now = handle.current();
            for (int attempt = 0; attempt < 3; attempt++) {
                if (now == null && (now = finder.get()) == null) {
                    break;
                }
                try {
                    return operation.apply(now);
                } catch (RequestRejectedException e) {
                    if (!StoreCacheHandle.isMissing(e)) {
                        throw e;
                    }
                    now = null;
                }
            }
            return withoutCache;
        } catch (StoreUnavailableException e) {
            throw new StoreUnavailableException(
                    "the HTTP sessions in cache '" + settings.cache() + "' are unavailable: " + e.getMessage(), e);
        }
    }

    // Keys

    static Bytes bytes(String key) {
        return Bytes.wrap(KEYS.marshal(key));
    }

    /** Decodes a key. */
    static String text(Bytes key) {
        return String.valueOf(KEYS.unmarshal(key.unwrap()));
    }

    // Reading

    @Nullable
    Entry get(String key) {
        Bytes bytes = bytes(key);
        return call(
                        this::lookUp,
                        now -> Optional.ofNullable(now.reader.get(bytes, ReadLevel.LINEARIZABLE)),
                        Optional.<Entry>empty())
                .orElse(null);
    }

    /** In the order of the keys. */
    List<@Nullable Entry> getAll(List<String> keys) {
        List<Bytes> bytes = keys.stream().map(SessionEntries::bytes).toList();
        return call(
                this::lookUp,
                now -> {
                    List<@Nullable Entry> near = now.reader.getAll(bytes, ReadLevel.LINEARIZABLE);
                    return near != null ? near : store().getAll(now.cacheId, bytes, ReadLevel.LINEARIZABLE);
                },
                Collections.<@Nullable Entry>nCopies(keys.size(), null));
    }

    /** The strings of a {@link SessionValue.Ids}; empty if the entry is null or of another kind. */
    static Set<String> set(@Nullable Entry entry) {
        return entry != null && SessionValue.of(entry.value()) instanceof SessionValue.Ids ids ? ids.all() : Set.of();
    }

    // Writing

    /** The outcome is not held if the cache does not exist. */
    Outcome write(Write write) {
        return call(this::lookUp, now -> execute(now, write), NO_CACHE);
    }

    /** As {@link #write}, but creates the cache if there is none. */
    Outcome insert(Write write) {
        return call(this::create, now -> execute(now, write), NO_CACHE);
    }

    private Outcome execute(Opened now, Write write) {
        return existing(now, store().execute(write.of(now.cacheId)));
    }

    /**
     * Writes several keys in one message, each with its own condition. Readers see all of the applied writes or none.
     */
    List<Outcome> writeAll(Write... writes) {
        return call(
                this::lookUp,
                now -> {
                    List<Outcome> outcomes = store().executeAll(new Command.Batch(
                            now.cacheId,
                            Arrays.stream(writes)
                                    .map(each -> each.of(now.cacheId))
                                    .toList()));
                    var _ = existing(now, outcomes.get(0));
                    return outcomes;
                },
                Collections.nCopies(writes.length, NO_CACHE));
    }

    private static Outcome existing(Opened now, Outcome outcome) {
        if (outcome.status() == Outcome.Status.NO_CACHE) {
            throw RequestRejectedException.noSuchCache(now.cacheId);
        }
        return outcome;
    }

    /** Changes a {@link SessionValue.Ids} atomically. The change may run more than once. */
    void updateSet(String key, Consumer<Set<String>> change) {
        long deadline = deadlineNanos();
        while (true) {
            Entry entry = get(key);
            Set<String> before = set(entry);
            Set<String> after = new LinkedHashSet<>(before);
            change.accept(after);
            if (after.equals(before)) {
                return;
            }
            Condition when = entry == null ? Condition.ABSENT : new Condition.VersionIs(entry.version());
            Mutation then = after.isEmpty()
                    ? Mutation.REMOVE
                    : new Mutation.Put(new SessionValue.Ids(after).toBytes(), Expiry.ETERNAL);
            Outcome outcome = write(new Write(key, when, then));
            if (outcome.held() || outcome.status() == Outcome.Status.NO_CACHE) {
                return;
            }
            checkDeadline(deadline);
        }
    }

    /**
     * Does not block, and does not report a failure. A client then refills its near cache, so that the next request need not wait for a
     * read.
     */
    void send(Write write) {
        Opened now = handle.current();
        try {
            if (now != null) {
                Command.Write command = write.of(now.cacheId);
                var _ = store().submit(command).thenRun(() -> {
                    var _ = now.reader.getAllAsync(List.of(command.key()), ReadLevel.LINEARIZABLE);
                });
            }
        } catch (StoreException e) {
            LOG.debug("A session was not renewed: {}", e.getMessage());
        }
    }

    /** The {@link System#nanoTime} until which conflicting writes are retried. */
    long deadlineNanos() {
        return System.nanoTime() + store().operationTimeout().toNanos();
    }

    /** @throws StoreUnavailableException if the deadline has passed */
    void checkDeadline(long deadlineNanos) {
        if (System.nanoTime() - deadlineNanos >= 0) {
            throw new StoreUnavailableException("an entry of the session cache '" + settings.cache()
                    + "' was not written within " + store().operationTimeout().toMillis()
                    + " ms, because other requests keep changing it; try again");
        }
    }

    /** Does not block: a thread that is opening the cache closes it afterwards. */
    @Override
    public void close() {
        handle.close();
    }
}
