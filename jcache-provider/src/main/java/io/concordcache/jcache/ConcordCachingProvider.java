package io.concordcache.jcache;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.ManagerUri;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.node.Nodes;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.StartException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.WeakHashMap;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.OptionalFeature;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/**
 * The JCache provider (JSR-107 chapter 2), found by {@code ServiceLoader}. Its default manager has a member alone in this
 * JVM that keeps nothing; see {@code docs/settings.md} for URIs and settings. Store by reference is not supported: the
 * store is replicated and holds bytes. Thread-safe.
 */
public final class ConcordCachingProvider implements CachingProvider {
    /**
     * By class loader and URI. A manager knows its class loader, so it is not held from here but by {@link ClassLoaderAnchor}: one that
     * is never closed ends with its application. Guarded by this.
     */
    private final Map<ClassLoader, Reference<Map<URI, ConcordCacheManager>>> managers = new WeakHashMap<>();

    /** What is held from here: the managers of class loaders that live as long as this library. Guarded by this. */
    private final List<Map<URI, ConcordCacheManager>> held = new ArrayList<>();

    /** That of the application for which this provider is made. */
    private final Reference<ClassLoader> application = new WeakReference<>(application());

    /**
     * Held while a manager starts, one for each class loader and URI: members that wait for each other may start in one JVM. Guarded
     * by this.
     */
    private final Map<ClassLoader, Map<URI, Object>> startLocks = new WeakHashMap<>();

    /** For {@code ServiceLoader}. */
    public ConcordCachingProvider() {}

    /**
     * A manager for an application whose framework has read the settings. No other call finds it, so that applications in one
     * JVM, as in tests, have nothing in common by accident. They share a store that cannot be had twice, one of a cluster, a
     * directory or a port, if their settings are equal.
     *
     * @param settings count as they are: neither the environment nor system properties are looked at
     * @param loader finds the classes of keys and values
     * @throws CacheException if the member cannot start; the message says what to do
     */
    public static ConcordCacheManager open(ConcordSettings settings, ClassLoader loader) {
        ConcordCacheManager manager = opening(settings, loader);
        try {
            var unused = manager.store();
            return manager;
        } catch (CacheException e) {
            manager.close();
            throw e;
        }
    }

    /**
     * As {@link #open}, but returns at once while the store opens on a thread of its own. Who first needs it waits until it serves;
     * {@link ConcordCacheManager#store} does only that, and says if it cannot.
     */
    public static ConcordCacheManager opening(ConcordSettings settings, ClassLoader loader) {
        ConcordCachingProvider own = new ConcordCachingProvider();
        URI uri = own.getDefaultURI();
        Object owner = Nodes.canBeOwn(settings.node()) ? own : settings.node();
        PendingStore store = new PendingStore(() -> Nodes.open(uri, owner, settings.node()));
        ConcordCacheManager manager = new ConcordCacheManager(own, uri, loader, new Properties(), settings, store);
        synchronized (own) {
            own.ofLoader(loader).put(uri, manager);
        }
        return manager;
    }

    /** The caller's, if it finds this library: a server may load it for all its applications. */
    private static ClassLoader application() {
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
     * The manager of this URI and loader; a new one, whose member is running, if there is none that is open.
     *
     * @param properties settings of a new manager; nothing to one that is open
     * @throws CacheException if a setting is wrong or the member cannot start; the message says what to do
     */
    @Override
    public CacheManager getCacheManager(
            @Nullable URI uri, @Nullable ClassLoader loader, @Nullable Properties properties) {
        URI key = uri == null ? getDefaultURI() : ManagerUri.given(uri);
        ClassLoader effective = loader == null ? getDefaultClassLoader() : loader;
        synchronized (startLock(key, effective)) {
            ConcordCacheManager open = open(key, effective);
            if (open != null) {
                return open;
            }
            Properties copy = SettingsLoader.copyOf(properties);
            ConcordCacheManager manager = started(key, effective, copy);
            synchronized (this) {
                ofLoader(effective).put(key, manager);
            }
            return manager;
        }
    }

    private synchronized Object startLock(URI uri, ClassLoader loader) {
        return startLocks
                .computeIfAbsent(loader, unknown -> new HashMap<>())
                .computeIfAbsent(uri, unknown -> new Object());
    }

    private ConcordCacheManager started(URI uri, ClassLoader loader, Properties properties) {
        ConcordSettings settings;
        try {
            settings = SettingsLoader.ofThisProcess().load(uri, loader, properties);
        } catch (ConfigurationException e) {
            throw new CacheException(e.getMessage(), e);
        }
        try {
            Nodes.Node node = Nodes.open(uri, ownerOfStore(uri, loader, settings.node()), settings.node());
            return new ConcordCacheManager(this, uri, loader, properties, settings, new PendingStore(node));
        } catch (StartException e) {
            throw new CacheException(e.getMessage(), e);
        }
    }

    /**
     * Whom the store belongs to, null for all who name the URI. An application that names none gets one of its own, be the
     * library loaded by a server for all its applications, unless the settings name what cannot be had twice: a cluster, a
     * directory, a port.
     */
    private static @Nullable Object ownerOfStore(URI uri, ClassLoader loader, StoreSettings settings) {
        return uri.equals(SettingsLoader.DEFAULT_URI)
                        && Nodes.canBeOwn(settings)
                        && !ClassLoaderAnchor.isAsLongAsOurs(loader)
                ? Nodes.ownerOf(loader)
                : null;
    }

    private synchronized @Nullable ConcordCacheManager open(URI uri, ClassLoader loader) {
        ConcordCacheManager manager = ofLoader(loader).get(uri);
        return manager == null || manager.isClosed() ? null : manager;
    }

    /** Guarded by this. */
    private Map<URI, ConcordCacheManager> ofLoader(ClassLoader loader) {
        Reference<Map<URI, ConcordCacheManager>> reference = managers.get(loader);
        Map<URI, ConcordCacheManager> known = reference == null ? null : reference.get();
        if (known != null) {
            return known;
        }
        Map<URI, ConcordCacheManager> made = new HashMap<>();
        if (ClassLoaderAnchor.isAsLongAsOurs(loader)) {
            held.add(made);
        } else {
            ClassLoaderAnchor.keep(loader, made);
        }
        managers.put(loader, new WeakReference<>(made));
        return made;
    }

    /** That of the application which looked for providers, else that of this library. */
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
            Map<URI, ConcordCacheManager> ofLoader = ofLoader(loader);
            closing.addAll(ofLoader.values());
            ofLoader.clear();
        }
        close(closing);
    }

    @Override
    public void close(URI uri, ClassLoader loader) {
        List<ConcordCacheManager> closing = new ArrayList<>();
        synchronized (this) {
            ConcordCacheManager manager = ofLoader(loader).remove(ManagerUri.given(uri));
            if (manager != null) {
                closing.add(manager);
            }
        }
        close(closing);
    }

    private static void close(List<ConcordCacheManager> closing) {
        closing.forEach(ConcordCacheManager::close);
    }

    /** Forgets a manager that closed. */
    synchronized void released(ConcordCacheManager manager) {
        ofLoader(manager.getClassLoader()).values().remove(manager);
    }

    @Override
    public boolean isSupported(OptionalFeature feature) {
        return false;
    }
}
