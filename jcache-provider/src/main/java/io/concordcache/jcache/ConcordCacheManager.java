package io.concordcache.jcache;

import io.concordcache.jcache.async.AsyncThreads;
import io.concordcache.jcache.management.CacheBeans;
import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.jcache.operation.UserCallbackFactory;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.config.CacheNames;
import io.concordcache.raft.config.CacheOwnership;
import io.concordcache.raft.config.CacheSettings;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.config.ManagerUri;
import io.concordcache.raft.config.SettingsHolder;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.definition.OwnerAttribute;
import java.lang.ref.Cleaner;
import java.lang.reflect.Type;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Manages the caches that one class loader has opened on a store (JSR-107 chapter 3). The caches live in the store,
 * which all managers of a URI share: {@link #createCache} opens an existing cache if its types match, {@link #getCache}
 * opens one that another node created, {@link #destroyCache} destroys one for all nodes, and {@link #close} affects
 * only this manager. Opening a cache applies the settings of this node and of its server to the cache's bounds and TTL.
 * Thread-safe.
 *
 * <p>Unwrap a standard {@link CacheManager} to reach Concord's additional methods:
 *
 * <pre>{@code
 * ConcordCacheManager concord = manager.unwrap(ConcordCacheManager.class);
 * Set<String> names = concord.clusterCacheNames(); // also the caches of other applications
 * String settings = concord.describeSettings(); // each setting with its origin
 * }</pre>
 */
public final class ConcordCacheManager implements CacheManager, StoreHolder, SettingsHolder {
    private static final AtomicInteger COUNTER = new AtomicInteger();
    private static final Set<Type> NO_TYPES = Set.of();

    private final ConcordCachingProvider provider;
    private final URI uri;
    private final ClassLoader loader;
    private final Properties properties;
    private final Map<java.time.Duration, ReadDeadline> readDeadlines = new ConcurrentHashMap<>();
    private final ConcordSettings settings;
    private final HibernateJCacheDetector hibernateJCache;
    private final Set<String> homeOnly = ConcurrentHashMap.newKeySet();
    private final PendingStore pendingStore;
    private final ExecutorService executor;
    private final AsyncThreads asyncThreads;
    private final ManagerCleanup cleanup;
    private final Cleaner.Cleanable whenAbandoned;
    private final Map<String, CacheComponents<?, ?>> caches = new ConcurrentHashMap<>();
    private final Set<String> everOpened = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> openedIds = new ConcurrentHashMap<>();

    /** Listed before they were open. Frameworks open every listed cache, which must not fail the application's {@code createCache}. */
    private final Set<String> discovered = ConcurrentHashMap.newKeySet();

    /** Discovered caches that {@code createCache} has opened again. They stay open for their users. */
    private final Set<CacheComponents<?, ?>> superseded = ConcurrentHashMap.newKeySet();

    private final Set<String> expiringByCode = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Type>> declaredTypes = new ConcurrentHashMap<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final DeferredInvalidations deferred = new DeferredInvalidations(this);
    private final ClearListeners clearListeners = new ClearListeners();
    private final AdoptedLimits adopted;
    private final CacheInstanceFactory instances = new CacheInstanceFactory(this);

    ConcordCacheManager(
            ConcordCachingProvider provider,
            URI uri,
            ClassLoader loader,
            Properties properties,
            ConcordSettings settings,
            PendingStore opening) {
        this.provider = provider;
        this.uri = uri;
        this.loader = loader;
        this.properties = properties;
        this.settings = settings;
        hibernateJCache = new HibernateJCacheDetector(settings);
        this.adopted = new AdoptedLimits(settings, this::applyIfOpen);
        this.pendingStore = opening;
        this.executor = newExecutor();
        this.asyncThreads = new AsyncThreads(executor, settings.node().operationTimeout());
        this.cleanup = new ManagerCleanup(opening, executor, uri.toString());
        whenAbandoned = CacheBeans.registerCleanup(this, cleanup::closeAbandoned);
    }

    /** Creates the on-demand thread pool for listeners, {@code loadAll} and asynchronous calls. */
    private static ExecutorService newExecutor() {
        int number = COUNTER.incrementAndGet();
        return Executors.newCachedThreadPool(DaemonThreads.named("concord-manager-" + number));
    }

    /**
     * For Concord's other modules; not API.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
    @Override
    public ConcordSettings settings() {
        return settings;
    }

    /**
     * Returns the underlying store, for other integrations in this JVM such as Hibernate's second-level cache. Blocks
     * until the store is ready.
     *
     * @throws CacheException if the store cannot be opened
     * @throws IllegalStateException if this manager is closed
     */
    @Override
    public CacheStore store() {
        checkOpen();
        return node().store();
    }

    /** Returns the deadline that the annotated methods with this timeout share; null without a timeout, and on a single node. */
    @Nullable
    ReadDeadline readDeadline(java.time.@Nullable Duration timeout) {
        return timeout == null || !store().isClustered()
                ? null
                : readDeadlines.computeIfAbsent(
                        timeout, first -> new ReadDeadline(store(), first, "the annotations' read-timeout"));
    }

    NodeRegistry.Node node() {
        return pendingStore.node();
    }

    DeferredInvalidations deferred() {
        return deferred;
    }

    /**
     * Marks the current moment, for loads from a source that keeps showing the data of this moment, such as a database
     * transaction. Does not block or send a message.
     */
    public LoadMark mark() {
        NodeRegistry.Node open = pendingStore.nodeIfOpen();
        return new LoadMark(open == null ? null : open.store(), System.nanoTime());
    }

    private DefinitionPoller poller() {
        return DefinitionPoller.of(node());
    }

    AsyncThreads asyncThreads() {
        return asyncThreads;
    }

    ExecutorService executor() {
        return executor;
    }

    @Override
    public CachingProvider getCachingProvider() {
        return provider;
    }

    /**
     * Returns the URI in a form that is valid in MBean names (see {@link ManagerUri}). Most URIs are returned
     * unchanged.
     */
    @Override
    public URI getURI() {
        return ManagerUri.encode(uri);
    }

    @Override
    public ClassLoader getClassLoader() {
        return loader;
    }

    @Override
    public Properties getProperties() {
        return properties;
    }

    /**
     * Declares a further type of the values of a cache, for this manager. The class filter then admits it with its type arguments, and
     * {@code marshaller=json} can store it. The annotations call this with the return types of cached methods. The cache need not exist
     * yet. Does not block.
     *
     * @param cacheName not null
     * @param type a class, or a generic type such as {@code List<Order>}; not null
     */
    public void declareValueType(String cacheName, Type type) {
        Objects.requireNonNull(cacheName, "the cache name is null");
        Objects.requireNonNull(type, "the type is null");
        if (!declaredTypes(cacheName).contains(type)) {
            declaredTypes.merge(
                    cacheName,
                    Set.of(type),
                    (known, added) ->
                            Stream.concat(known.stream(), added.stream()).collect(Collectors.toUnmodifiableSet()));
        }
    }

    /** Returns the same instance until a type is added. The declarations survive reopening the cache. */
    Set<Type> declaredTypes(String cacheName) {
        return declaredTypes.getOrDefault(cacheName, NO_TYPES);
    }

    /**
     * Declares that a cache must not be partitioned, as a cache of feature flags. From now on {@code caches.default} and patterns do not
     * partition it, and opening it fails if it is partitioned. Does not block.
     *
     * @param cacheName not null
     * @throws CacheException if this manager's settings ask by name for the cache to be partitioned
     */
    public void keepOnHomeShard(String cacheName) {
        CacheNames.check(cacheName);
        var _ = translatingFailures(
                cacheName,
                () -> DefinitionTranslator.request(cacheName, settings).onHomeShard());
        homeOnly.add(cacheName);
    }

    /** Returns the effective settings, one per line, each with its origin. */
    public String describeSettings() {
        return settings.describe();
    }

    private void checkOpen() {
        if (isClosed()) {
            throw new IllegalStateException("the cache manager " + uri + " is closed");
        }
    }

    /**
     * Creates a cache, or opens the existing cache of this name in the store.
     *
     * <p>Changes to the bounds and expiry in this node's configuration and settings are applied to an existing cache,
     * for all its users. Defaults and patterns do not replace what others have set for this cache.
     *
     * @throws CacheException if this manager already has a cache of this name open, unless it listed the cache before opening it;
     *     if the existing cache belongs to another application or has different
     *     types; or if a factory of the configuration fails, in which case its exception is the cause and nothing was
     *     created
     * @throws UnsupportedOperationException if the configuration requests store-by-reference
     */
    @Override
    public <K, V, C extends Configuration<K, V>> Cache<K, V> createCache(String cacheName, C configuration) {
        checkOpen();
        Objects.requireNonNull(cacheName, "the cache name is null");
        Objects.requireNonNull(configuration, "the configuration is null");
        CacheNames.check(cacheName);
        if (!configuration.isStoreByValue()) {
            throw new UnsupportedOperationException("cache '" + cacheName
                    + "': store by reference is not supported, the store is replicated and holds bytes;"
                    + " use setStoreByValue(true)");
        }
        synchronized (caches) {
            if (hasOpen(cacheName) && !discovered.contains(cacheName)) {
                throw new CacheException("cache '" + cacheName + "' already exists in this cache manager");
            }
            ConcordSettings own = adopted.settingsOf(cacheName);
            CacheSettings cacheSettings = own.cacheSettings(cacheName);
            MarshallerSelector.requireLibraries(cacheName, cacheSettings);
            ConcordConfiguration<K, V> byCode = ConcordConfiguration.of(configuration);
            ConcordConfiguration<K, V> complete = withTtlFromSettings(byCode, cacheSettings);
            Type[] genericTypes = ConcordConfiguration.genericTypes(configuration);
            if (genericTypes.length == 2) {
                declareValueType(cacheName, genericTypes[1]);
            }
            try (UserCallbackFactory factory =
                    new UserCallbackFactory(cacheName)) { // before anything is written to the store
                CacheCallbacks<K, V> objects = CacheCallbacks.of(complete, factory);
                DefinitionRequest request =
                        DefinitionTranslator.request(cacheName, complete, !byCode.isEternal(), objects.expiry(), own);
                CacheCreator creation = creator(cacheName);
                CacheInfo info = translatingFailures(cacheName, () -> creation.create(request));
                supersede(cacheName);
                ConcordCache<K, V> cache = instances.create(info, complete, objects);
                if (byCode.isEternal()) {
                    expiringByCode.remove(cacheName);
                } else {
                    expiringByCode.add(cacheName);
                }
                register(cache.components(), info);
                discovered.remove(cacheName);
                factory.done();
                return Objects.requireNonNull(hibernateJCache.onLookup(cache));
            }
        }
    }

    private void supersede(String cacheName) {
        CacheComponents<?, ?> earlier = caches.get(cacheName);
        if (earlier != null) {
            // The new instance needs the names of the MXBeans.
            earlier.enableStatistics(false);
            earlier.enableManagement(false);
            superseded.add(earlier);
        }
    }

    private void register(CacheComponents<?, ?> cache, CacheInfo info) {
        DefinitionPoller poller = poller();
        poller.recordBaseline(info);
        cache.applyDefinition(info);
        caches.put(info.definition().name(), cache);
        openedIds.put(info.definition().name(), info.id());
        poller.add(this);
    }

    List<CacheComponents<?, ?>> openCaches() {
        return Stream.concat(caches.values().stream(), superseded.stream()).toList();
    }

    /** Returns whether the cache was last opened with an expiry policy from the application's code. */
    boolean expiresByCode(String cacheName) {
        return expiringByCode.contains(cacheName);
    }

    /**
     * Returns the configuration for reopening a cache whose expiry came from the settings or the store. That expiry would
     * count as the application's code, so it is kept only if neither supplies it again. May block.
     */
    <K, V> ConcordConfiguration<K, V> withoutInheritedExpiry(String cacheName, ConcordConfiguration<K, V> earlier) {
        ConcordConfiguration<K, V> plain = earlier.withExpiryPolicy(EternalExpiryPolicy.factoryOf());
        boolean isFromSettings = withTtlFromSettings(
                        plain, adopted.settingsOf(cacheName).cacheSettings(cacheName))
                .getExpiryPolicyFactory()
                .equals(earlier.getExpiryPolicyFactory());
        return isFromSettings || translatingFailures(cacheName, () -> store().cache(cacheName) != null)
                ? plain
                : earlier;
    }

    /** Returns true on the first call for each name. */
    boolean isFirstOpening(String cacheName) {
        return everOpened.add(cacheName);
    }

    /** Returns null unless this manager has the cache open. */
    @Nullable
    CacheComponents<?, ?> openCache(String cacheName) {
        return caches.get(cacheName);
    }

    /** Returns whether the cache is open. Closes it if another node has destroyed it. */
    private boolean hasOpen(String cacheName) {
        CacheComponents<?, ?> opened = caches.get(cacheName);
        if (opened == null) {
            return false;
        }
        if (!opened.isDestroyed()) {
            return true;
        }
        opened.close();
        return false;
    }

    /** Adds the TTL from the settings if the configuration specifies no expiry. */
    private static <K, V> ConcordConfiguration<K, V> withTtlFromSettings(
            ConcordConfiguration<K, V> configuration, CacheSettings cacheSettings) {
        java.time.Duration time = cacheSettings.timeToLive();
        return time == null || !configuration.isEternal()
                ? configuration
                : configuration.withExpiryPolicy(
                        ModifiedExpiryPolicy.factoryOf(new Duration(TimeUnit.MILLISECONDS, time.toMillis())));
    }

    private <T extends @Nullable Object> T translatingFailures(String cacheName, Supplier<T> call) {
        try {
            return call.get();
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, cacheName);
        } catch (ConfigurationException e) {
            throw new CacheException(e.getMessage(), e);
        }
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the types were checked; the interface specifies null
    public <K, V> Cache<K, V> getCache(String cacheName, Class<K> keyType, Class<V> valueType) {
        checkOpen();
        Objects.requireNonNull(keyType, "the key type is null");
        Objects.requireNonNull(valueType, "the value type is null");
        Cache<?, ?> cache = openOrCreateDeclared(cacheName, keyType, valueType);
        if (cache == null) {
            return null;
        }
        Configuration<?, ?> configuration = cache.getConfiguration(Configuration.class);
        if (configuration.getKeyType() == Object.class
                && configuration.getValueType() == Object.class
                && settings.declaredCaches().contains(cacheName)) {
            return (Cache<K, V>) cache; // an untyped lookup came first
        }
        checkType(cacheName, "key", keyType, configuration.getKeyType());
        checkType(cacheName, "value", valueType, configuration.getValueType());
        return (Cache<K, V>) cache;
    }

    private static void checkType(String cacheName, String what, Class<?> asked, Class<?> declared) {
        if (!asked.equals(declared)) {
            throw new ClassCastException("the cache '" + cacheName + "' has " + what + "s of " + declared.getName()
                    + ", but the requested type is " + asked.getName());
        }
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the caller chooses the types; the interface specifies null
    public <K, V> Cache<K, V> getCache(String cacheName) {
        checkOpen();
        return hibernateJCache.onLookup((Cache<K, V>) openOrCreateDeclared(cacheName, Object.class, Object.class));
    }

    private <K, V> @Nullable Cache<?, ?> openOrCreateDeclared(String cacheName, Class<K> keyType, Class<V> valueType) {
        Cache<?, ?> cache = open(cacheName, this::applySettings);
        if (cache != null || !settings.declaredCaches().contains(cacheName)) {
            return cache;
        }
        synchronized (caches) {
            CacheComponents<?, ?> meanwhile = caches.get(cacheName);
            return meanwhile != null
                    ? meanwhile.facade
                    : createCache(cacheName, new MutableConfiguration<K, V>().setTypes(keyType, valueType));
        }
    }

    /**
     * Like {@link #getCache(String)}, but does not apply the settings to the cache's bounds and TTL. Blocks unless the
     * cache is open.
     *
     * @param cacheName not null
     * @return null if there is no such cache
     * @throws CacheException if the store does not respond
     */
    public @Nullable Cache<?, ?> getCacheAsDefined(String cacheName) {
        checkOpen();
        return open(cacheName, name -> creator(name).find(name));
    }

    private CacheCreator creator(String cacheName) {
        return new CacheCreator(node().store(), poller(), homeOnly.contains(cacheName), ownership(cacheName));
    }

    /** Returns the rule for who may use a cache. Feature flags are for all applications. */
    CacheOwnership ownership(String cacheName) {
        return homeOnly.contains(cacheName)
                ? CacheOwnership.NONE
                : CacheOwnership.of(settings.applicationOf(cacheName));
    }

    private @Nullable CacheInfo applySettings(String cacheName) {
        return cacheName.isEmpty() ? null : creator(cacheName).open(DefinitionTranslator.request(cacheName, settings));
    }

    private void applyIfOpen(String cacheName, ConcordSettings changed) {
        if (caches.containsKey(cacheName)) {
            var _ = translatingFailures(
                    cacheName, () -> creator(cacheName).open(DefinitionTranslator.request(cacheName, changed)));
        }
    }

    /** Returns the open cache, opening it if it exists in the store; null if it does not exist. */
    private @Nullable Cache<?, ?> open(String cacheName, Function<String, @Nullable CacheInfo> lookup) {
        Objects.requireNonNull(cacheName, "the cache name is null");
        CacheComponents<?, ?> opened = caches.get(cacheName);
        if (opened != null && !opened.isGone()) {
            return opened.facade;
        }
        synchronized (caches) {
            CacheComponents<?, ?> still = hasOpen(cacheName) ? caches.get(cacheName) : null;
            if (still != null) {
                return still.facade;
            }
            CacheInfo info = translatingFailures(cacheName, () -> lookup.apply(cacheName));
            if (info == null) {
                return null;
            }
            ConcordCache<?, ?> cache = instances.create(info);
            expiringByCode.remove(cacheName);
            register(cache.components(), info);
            return cache;
        }
    }

    /**
     * Returns the names of this manager's open and declared caches, without those of feature flags and locks. As JSR-107 requires, a
     * cache that was closed here is left out.
     *
     * <p>Blocks only if the application has a name, or with the setting {@code caches.NAME.discoverable}. That adds the application's
     * other caches, or the matching ones, that {@link #getCache} can open, unless they need a loader or writer, or the store does not
     * respond.
     *
     * @see #clusterCacheNames()
     */
    @Override
    public Iterable<String> getCacheNames() {
        Set<String> names = ownNames();
        if (settings.listsUnopenedCaches()) {
            names.addAll(openableNames(
                    () -> store().caches().stream().filter(this::isListed).toList()));
        }
        names.removeIf(name -> homeOnly.contains(name) || CacheOwnership.holdsLocks(name));
        return markDiscovered(names);
    }

    private boolean isListed(CacheInfo cache) {
        String name = cache.definition().name();
        return OwnerAttribute.of(cache.definition()).isEmpty()
                ? settings.isDiscoverable(name)
                : ownership(name).admits(cache.definition());
    }

    /** Returns the names of the caches that are open in this manager. Does not block. */
    public Set<String> openCacheNames() {
        checkOpen();
        return Set.copyOf(caches.keySet());
    }

    /**
     * Returns the sorted names of the caches in the cluster or single node, including those of other applications. Omits Hibernate's
     * regions and the default caches of sessions and feature flags. {@link #getCache} may fail for a listed cache, for example if its
     * types are not on the class path. Blocks.
     *
     * @throws CacheException if the store does not respond
     * @throws IllegalStateException if this manager is closed
     */
    public Set<String> clusterCacheNames() {
        Set<String> names = translatingFailures("*", () -> store().caches()).stream()
                .map(info -> info.definition().name())
                .filter(name -> !CacheDefinition.isRegion(name) && !CacheDefinition.isReserved(name))
                .collect(Collectors.toCollection(TreeSet::new));
        return markDiscovered(names);
    }

    private Set<String> markDiscovered(Set<String> listed) {
        listed.stream().filter(name -> !openedIds.containsKey(name)).forEach(discovered::add);
        return Collections.unmodifiableSet(listed);
    }

    private Set<String> ownNames() {
        Set<String> names = new TreeSet<>(openCacheNames());
        settings.declaredCaches().stream()
                .filter(name -> !openedIds.containsKey(name))
                .forEach(names::add);
        return names;
    }

    /** Returns the listed caches that were never open here and need no {@code createCache}; none if the store does not respond. */
    private Set<String> openableNames(Supplier<List<CacheInfo>> listing) {
        Set<String> names = new TreeSet<>();
        try {
            for (CacheInfo info : listing.get()) {
                String name = info.definition().name();
                if (!Objects.equals(openedIds.get(name), info.id())
                        && !Objects.equals(provider.closedCaches(uri).get(name), info.id())
                        && instances.opensCompletely(info.definition())) {
                    names.add(name);
                }
            }
        } catch (StoreException e) {
            LoggerFactory.getLogger(ConcordCacheManager.class).debug("The caches of the store cannot be listed", e);
        }
        return names;
    }

    /** Destroys a cache for all nodes, regardless of which one created it. Does nothing if there is no such cache, and fails if it belongs to another application. */
    @Override
    public void destroyCache(String cacheName) {
        checkOpen();
        Objects.requireNonNull(cacheName, "the cache name is null");
        CacheComponents<?, ?> opened = caches.get(cacheName);
        if (opened != null) {
            opened.close();
        }
        CacheStore store = node().store();
        CacheInfo info = translatingFailures(cacheName, () -> store.cache(cacheName));
        if (info != null) {
            var _ = translatingFailures(cacheName, () -> {
                ownership(cacheName).check(info.definition());
                return Definitions.destroy(store, info);
            });
        }
    }

    private CacheComponents<?, ?> existing(String cacheName) {
        checkOpen();
        Objects.requireNonNull(cacheName, "the cache name is null");
        if (!caches.containsKey(cacheName)
                && (ownNames().contains(cacheName)
                        || openableNames(() -> store().caches(Set.of(cacheName)))
                                .contains(cacheName))) {
            var _ = getCache(cacheName);
        }
        CacheComponents<?, ?> cache = caches.get(cacheName);
        if (cache == null) {
            throw new CacheException("cache '" + cacheName + "' is not open in this cache manager");
        }
        return cache;
    }

    @Override
    public void enableManagement(String cacheName, boolean enabled) {
        existing(cacheName).enableManagement(enabled);
    }

    @Override
    public void enableStatistics(String cacheName, boolean enabled) {
        existing(cacheName).enableStatistics(enabled);
    }

    /** Exposes the store and its settings without being a cache manager, which a container would close. */
    private final class BorrowedStore implements StoreHolder, SettingsHolder {
        @Override
        public CacheStore store() {
            return ConcordCacheManager.this.store();
        }

        @Override
        public ConcordSettings settings() {
            return settings;
        }

        Set<String> openNames() {
            return openCacheNames();
        }
    }

    /** Also works through a container's proxy of the manager. */
    static boolean isOpenIn(CacheManager manager, String cacheName) {
        return ((BorrowedStore) manager.unwrap(StoreHolder.class)).openNames().contains(cacheName);
    }

    void unregister(CacheComponents<?, ?> cache) {
        caches.remove(cache.facade.getName(), cache);
        superseded.remove(cache);
    }

    /** Closes the caches that this manager opened, and the store if no other manager uses it. */
    @Override
    public void close() {
        long began = System.nanoTime();
        openCaches().forEach(cache -> cache.async.awaitWrites(began));
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        deferred.close();
        openCaches().forEach(CacheComponents::close);
        NodeRegistry.Node open = pendingStore.nodeIfOpen();
        if (open != null) {
            DefinitionPoller.of(open).remove(this);
        }
        provider.closedCaches(uri).putAll(openedIds);
        provider.unregister(this);
        cleanup.close();
        whenAbandoned.clean(); // a registered action pins this class loader
    }

    @Override
    public boolean isClosed() {
        return closed.get();
    }

    /**
     * Returns this manager, its {@link StoreHolder}, its {@link DeferredInvalidations} or the {@link ClusterAdmin} of
     * its cluster. Containers that proxy their beans, such as Weld, substitute the proxy when a method returns the bean
     * itself; the holder is a separate object, so it is available there too.
     *
     * @throws IllegalArgumentException for any other type
     */
    @Override
    public <T> T unwrap(Class<T> type) {
        if (type.equals(StoreHolder.class)) {
            return type.cast(new BorrowedStore());
        }
        if (type.equals(DeferredInvalidations.class)) {
            return type.cast(deferred);
        }
        if (type.equals(ClearListeners.class)) {
            return type.cast(clearListeners);
        }
        if (type.equals(AdoptedLimits.class)) {
            return type.cast(adopted);
        }
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        if (type.equals(ClusterAdmin.class)) {
            checkOpen();
            return translatingFailures("", () -> type.cast(node().store().admin()));
        }
        throw new IllegalArgumentException("cannot unwrap a Concord cache manager to " + type.getName());
    }
}
