package io.concordcache.jcache;

import io.concordcache.jcache.event.ListenerRegistration;
import io.concordcache.jcache.operation.ExpiryEvaluator;
import io.concordcache.jcache.operation.LoaderAndWriter;
import io.concordcache.jcache.operation.UserCallback;
import io.concordcache.jcache.operation.UserCallbackFactory;
import java.util.ArrayList;
import java.util.List;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.jspecify.annotations.Nullable;

/** The user-supplied callbacks of a cache, instantiated before the cache is created. */
record CacheCallbacks<K, V>(
        ExpiryEvaluator expiry, LoaderAndWriter<K, V> loaderAndWriter, List<ListenerRegistration<K, V>> listeners) {

    /** Returns the callbacks of a cache that is opened without a configuration. */
    static <K, V> CacheCallbacks<K, V> of(ExpiryEvaluator expiry) {
        return new CacheCallbacks<>(expiry, new LoaderAndWriter<>(null, false, null, false), List.of());
    }

    /** @throws CacheException if a factory fails */
    static <K, V> CacheCallbacks<K, V> of(ConcordConfiguration<K, V> configuration, UserCallbackFactory factory) {
        ExpiryEvaluator expiry =
                ExpiryEvaluator.of(factory.create(configuration.getExpiryPolicyFactory(), "expiry policy"));
        Factory<CacheLoader<K, V>> loader = configuration.getCacheLoaderFactory();
        Factory<CacheWriter<? super K, ? super V>> writer = configuration.getCacheWriterFactory();
        @Nullable
        UserCallback<CacheLoader<K, V>> loading = loader == null ? null : factory.create(loader, "cache loader");
        @Nullable
        UserCallback<CacheWriter<? super K, ? super V>> writing =
                writer == null ? null : factory.create(writer, "cache writer");
        List<ListenerRegistration<K, V>> listeners = new ArrayList<>();
        for (CacheEntryListenerConfiguration<K, V> each : configuration.getCacheEntryListenerConfigurations()) {
            listeners.add(new ListenerRegistration<>(each, factory));
        }
        return new CacheCallbacks<>(
                expiry,
                new LoaderAndWriter<>(loading, configuration.isReadThrough(), writing, configuration.isWriteThrough()),
                listeners);
    }
}
