package io.concordcache.jcache;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.ManagerUri;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * The JCache provider (JSR-107 chapter 2), discovered through {@code ServiceLoader}. The default manager runs a single,
 * non-persistent node in this JVM; see {@code docs/settings.md} for URIs and settings. Store-by-reference is not
 * supported, because the store is replicated and holds bytes. Thread-safe.
 *
 * <p>If Concord is the only JCache provider on the class path, an application need not name this class:
 *
 * <pre>{@code
 * try (CacheManager manager = Caching.getCachingProvider().getCacheManager()) {
 *     Cache<String, Integer> visits = manager.createCache(
 *             "visits", new MutableConfiguration<String, Integer>().setTypes(String.class, Integer.class));
 *     visits.put("anna", 1);
 * }
 * }</pre>
 */
public final class ConcordCachingProvider implements CachingProvider {
    /**
     * Managers by class loader and URI. A manager references its class loader, so it is held by
     * {@link ClassLoaderAnchor} instead of strongly from here: one that is never closed is collected with its
     * application. Guarded by this.
     */
    private final Map<ClassLoader, Reference<Map<URI, ConcordCacheManager>>> managers = new WeakHashMap<>();

    /** Strong references to the managers of class loaders that live as long as this library. Guarded by this. */
    private final List<Map<URI, ConcordCacheManager>> held = new ArrayList<>();

    /** The class loader of the application that created this provider. */
    private final Reference<ClassLoader> application = new WeakReference<>(applicationClassLoader());

    /**
     * Held while a manager starts. There is one per class loader and URI, because members that wait for each other may
     * start in one JVM. Guarded by this.
     */
    private final Map<ClassLoader, Map<URI, Object>> startLocks = new WeakHashMap<>();

    private final Map<URI, Map<String, Long>> closedCaches = new ConcurrentHashMap<>();

    /** For {@code ServiceLoader}. */
    public ConcordCachingProvider() {}

    /**
     * Opens a manager with settings that a framework has already read, and blocks until its store is ready. No other
     * call returns this manager, so applications in one JVM, such as tests, share nothing by accident. They do share a
     * store that uses an exclusive resource (a cluster, a directory or a port) if their settings are equal.
     *
     * @param settings used as they are: environment variables and system properties are not consulted
     * @param loader loads the classes of keys and values
     * @throws CacheException if the store cannot start
     */
    public static ConcordCacheManager open(ConcordSettings settings, ClassLoader loader) {
        ConcordCacheManager manager = opening(settings, loader);
        try {
            var _ = manager.store();
            return manager;
        } catch (CacheException e) {
            manager.close();
            throw e;
        }
    }

    /**
     * Like {@link #open}, but returns immediately while the store opens on a background thread. The first call that
     * needs the store blocks until it is ready; call {@link ConcordCacheManager#store} to wait for it and to see a
     * failure.
     */
    public static ConcordCacheManager opening(ConcordSettings settings, ClassLoader loader) {
        ConcordCachingProvider own = new ConcordCachingProvider();
        URI uri = own.getDefaultURI();
        Object owner = NodeRegistry.canBePrivate(settings.node()) ? own : settings.node();
        PendingStore store = new PendingStore(() -> NodeRegistry.open(uri, owner, settings.node()));
        ConcordCacheManager manager = new ConcordCacheManager(own, uri, loader, new Properties(), settings, store);
        synchronized (own) {
            own.managersOf(loader).put(uri, manager);
        }
        return manager;
    }

    /**
     * Returns the context class loader if it sees this library, which an application server may share among its
     * applications.
     */
    private static ClassLoader applicationClassLoader() {
        ClassLoader own = ConcordCachingProvider.class.getClassLoader();
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        try {
            return context != null
                            && Class.forName(ConcordCachingProvider.class.getName(), false, context)
                                    == ConcordCachingProvider.class
                    ? context
                    : own;
        } catch (ClassNotFoundException | LinkageError e) {
            return own;
        }
    }

    @Override
    public CacheManager getCacheManager() {
        return getCacheManager(null, null, null);
    }

    @Override
    public CacheManager getCacheManager(@Nullable URI uri, @Nullable ClassLoader loader) {
        return getCacheManager(uri, loader, null);
    }

    /**
     * Returns the open manager for this URI and class loader, or creates one and blocks until its store is ready.
     *
     * @param uri null for the default URI
     * @param loader null for the default class loader
     * @param properties settings for a new manager, or null; ignored if the manager is already open
     * @throws CacheException if a setting is invalid or the store cannot start
     */
    @Override
    public CacheManager getCacheManager(
            @Nullable URI uri, @Nullable ClassLoader loader, @Nullable Properties properties) {
        URI key = uri == null ? getDefaultURI() : ManagerUri.decode(uri);
        ClassLoader effective = loader == null ? getDefaultClassLoader() : loader;
        synchronized (startLock(key, effective)) {
            ConcordCacheManager open = open(key, effective);
            if (open != null) {
                return open;
            }
            Properties copy = SettingsLoader.copyOf(properties);
            ConcordCacheManager manager = startManager(key, effective, copy);
            synchronized (this) {
                managersOf(effective).put(key, manager);
            }
            return manager;
        }
    }

    private synchronized Object startLock(URI uri, ClassLoader loader) {
        return startLocks
                .computeIfAbsent(loader, unknown -> new HashMap<>())
                .computeIfAbsent(uri, unknown -> new Object());
    }

    private ConcordCacheManager startManager(URI uri, ClassLoader loader, Properties properties) {
        ConcordSettings settings;
        try {
            settings = SettingsLoader.ofThisProcess()
                    .withMicroProfileConfig(loader)
                    .load(uri, loader, properties);
        } catch (ConfigurationException e) {
            throw new CacheException(e.getMessage(), e);
        }
        SettingsLoader.warnOfUnreadFiles(uri, loader, settings);
        try {
            NodeRegistry.Node node =
                    NodeRegistry.open(uri, ownerOfStore(uri, loader, settings.node()), settings.node());
            return new ConcordCacheManager(this, uri, loader, properties, settings, new PendingStore(node));
        } catch (StartException e) {
            // A client that starts without servers fails only if one refuses it, which a retry does not cure.
            if (e.getCause() instanceof StoreUnavailableException
                    && settings.node() instanceof ClientSettings client
                    && !client.startWithoutServers()) {
                throw new CacheUnavailableException(String.valueOf(e.getMessage()), e);
            }
            throw new CacheException(e.getMessage(), e);
        }
    }

    /**
     * Returns the owner of the store, or null if all users of the URI share it. An application that uses the default
     * URI gets its own store, even if an application server shares this library, unless the settings name an exclusive
     * resource: a cluster, a directory or a port.
     */
    private static @Nullable Object ownerOfStore(URI uri, ClassLoader loader, StoreSettings settings) {
        return uri.equals(SettingsLoader.DEFAULT_URI)
                        && NodeRegistry.canBePrivate(settings)
                        && !ClassLoaderAnchor.outlivesThisLibrary(loader)
                ? NodeRegistry.ownerOf(loader)
                : null;
    }

    private synchronized @Nullable ConcordCacheManager open(URI uri, ClassLoader loader) {
        ConcordCacheManager manager = managersOf(loader).get(uri);
        return manager == null || manager.isClosed() ? null : manager;
    }

    /** Guarded by this. */
    private Map<URI, ConcordCacheManager> managersOf(ClassLoader loader) {
        Reference<Map<URI, ConcordCacheManager>> reference = managers.get(loader);
        Map<URI, ConcordCacheManager> known = reference == null ? null : reference.get();
        if (known != null) {
            return known;
        }
        Map<URI, ConcordCacheManager> made = new HashMap<>();
        if (ClassLoaderAnchor.outlivesThisLibrary(loader)) {
            held.add(made);
        } else {
            ClassLoaderAnchor.keep(loader, made);
        }
        managers.put(loader, new WeakReference<>(made));
        return made;
    }

    /** Returns the class loader of the application that looked up this provider, or else that of this library. */
    @Override
    public ClassLoader getDefaultClassLoader() {
        ClassLoader ofApplication = application.get();
        return ofApplication == null ? getClass().getClassLoader() : ofApplication;
    }

    @Override
    public URI getDefaultURI() {
        return SettingsLoader.DEFAULT_URI;
    }

    @Override
    public Properties getDefaultProperties() {
        return new Properties();
    }

    @Override
    public void close() {
        List<ConcordCacheManager> closing = new ArrayList<>();
        synchronized (this) {
            for (Reference<Map<URI, ConcordCacheManager>> each : managers.values()) {
                Map<URI, ConcordCacheManager> ofLoader = each.get();
                if (ofLoader != null) {
                    closing.addAll(ofLoader.values());
                    ofLoader.clear();
                }
            }
        }
        close(closing);
    }

    @Override
    public void close(ClassLoader loader) {
        List<ConcordCacheManager> closing = new ArrayList<>();
        synchronized (this) {
            Map<URI, ConcordCacheManager> ofLoader = managersOf(loader);
            closing.addAll(ofLoader.values());
            ofLoader.clear();
        }
        close(closing);
    }

    @Override
    public void close(URI uri, ClassLoader loader) {
        List<ConcordCacheManager> closing = new ArrayList<>();
        synchronized (this) {
            ConcordCacheManager manager = managersOf(loader).remove(ManagerUri.decode(uri));
            if (manager != null) {
                closing.add(manager);
            }
        }
        close(closing);
    }

    private static void close(List<ConcordCacheManager> closing) {
        closing.forEach(ConcordCacheManager::close);
    }

    /** Returns the ids, by name, of the caches of closed managers. The TCK requires that their successors omit them. */
    Map<String, Long> closedCaches(URI uri) {
        return closedCaches.computeIfAbsent(uri, unknown -> new ConcurrentHashMap<>());
    }

    /** Removes a closed manager. */
    synchronized void unregister(ConcordCacheManager manager) {
        managersOf(manager.getClassLoader()).values().remove(manager);
    }

    @Override
    public boolean isSupported(OptionalFeature feature) {
        return false;
    }
}
