package io.concordcache.annotations.cdi;

import io.concordcache.transactions.CacheFailures;
import java.util.Properties;
import java.util.UUID;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/** The default cache manager of an application that produces none. Public for the container only. Thread-safe. */
public final class DefaultManagerHolder {
    /** A provider ignores the properties if the manager is open already, so this one tells who has opened it. */
    private static final String OPENED_BY = "io.concordcache.annotations.opened-by";

    private final String id = UUID.randomUUID().toString();
    private volatile @Nullable CacheManager manager;
    private volatile boolean isClosed;

    DefaultManagerHolder() {}

    /** Opens the manager at the first call, and again if the application has closed it. */
    synchronized CacheManager get() {
        CacheManager known = manager;
        if (known != null && (isClosed || !known.isClosed())) {
            return known;
        }
        CachingProvider provider = known == null ? ProviderSelector.provider() : known.getCachingProvider();
        Properties properties = new Properties();
        Properties defaults = provider.getDefaultProperties();
        if (defaults != null) {
            properties.putAll(defaults);
        }
        properties.setProperty(OPENED_BY, id);
        CacheManager opened;
        try {
            opened = provider.getCacheManager(provider.getDefaultURI(), provider.getDefaultClassLoader(), properties);
        } catch (CacheException e) {
            if (!CacheFailures.isOutage(e)) {
                throw e;
            }
            // The application is running already, so this is an outage like any other.
            properties.setProperty("concord.start-without-servers", "true");
            opened = provider.getCacheManager(provider.getDefaultURI(), provider.getDefaultClassLoader(), properties);
        }
        manager = opened;
        if (isClosed) {
            close();
        }
        return opened;
    }

    /** Closes the manager, unless other code had opened it before. */
    void close() {
        isClosed = true;
        CacheManager known = manager;
        Properties properties = known == null || known.isClosed() ? null : known.getProperties();
        if (known != null && properties != null && id.equals(properties.getProperty(OPENED_BY))) {
            known.close();
        }
    }
}
