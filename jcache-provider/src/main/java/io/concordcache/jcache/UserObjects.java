package io.concordcache.jcache;

import io.concordcache.jcache.event.Registration;
import io.concordcache.jcache.operation.ExpiryDecisions;
import io.concordcache.jcache.operation.LoaderAndWriter;
import io.concordcache.jcache.operation.UserObject;
import io.concordcache.jcache.operation.UserObjectFactory;
import java.util.ArrayList;
import java.util.List;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.jspecify.annotations.Nullable;

/** The objects of the user's that a cache calls, made before there is the cache. */
record UserObjects<K, V>(
        ExpiryDecisions expiry, LoaderAndWriter<K, V> loaderAndWriter, List<Registration<K, V>> listeners) {

    /** Those of a cache that this node has not configured. */
    static <K, V> UserObjects<K, V> of(ExpiryDecisions expiry) {
        return new UserObjects<>(expiry, new LoaderAndWriter<>(null, false, null, false), List.of());
    }

    /** @throws CacheException if a factory fails */
    static <K, V> UserObjects<K, V> of(ConcordConfiguration<K, V> configuration, UserObjectFactory making) {
        ExpiryDecisions expiry =
                ExpiryDecisions.of(making.make(configuration.getExpiryPolicyFactory(), "expiry policy"));
        Factory<CacheLoader<K, V>> loader = configuration.getCacheLoaderFactory();
        Factory<CacheWriter<? super K, ? super V>> writer = configuration.getCacheWriterFactory();
        @Nullable UserObject<CacheLoader<K, V>> loading = loader == null ? null : making.make(loader, "cache loader");
        @Nullable
        UserObject<CacheWriter<? super K, ? super V>> writing =
                writer == null ? null : making.make(writer, "cache writer");
        List<Registration<K, V>> listeners = new ArrayList<>();
        for (CacheEntryListenerConfiguration<K, V> each : configuration.getCacheEntryListenerConfigurations()) {
            listeners.add(new Registration<>(each, making));
        }
        return new UserObjects<>(
                expiry,
                new LoaderAndWriter<>(loading, configuration.isReadThrough(), writing, configuration.isWriteThrough()),
                listeners);
    }
}
