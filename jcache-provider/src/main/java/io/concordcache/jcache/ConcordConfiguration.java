package io.concordcache.jcache;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.Marshaller;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.Factory;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.jspecify.annotations.Nullable;

/**
 * A JSR-107 cache configuration with Concord's extensions. Immutable; create one with {@link #builder}. Options left
 * unset, such as bounds, come from the manager's settings; see {@code docs/settings.md}.
 *
 * <p>Types, bounds and expiry by a standard policy are shared by all nodes that open the cache. The loader, writer,
 * listeners, statistics and management apply only to this JVM.
 *
 * <p>This example creates a cache whose entries expire ten minutes after their last write:
 *
 * <pre>{@code
 * Cache<String, Integer> cache = manager.createCache(
 *         "prices",
 *         ConcordConfiguration.builder(String.class, Integer.class)
 *                 .maxEntries(100_000)
 *                 .timeToLive(Duration.ofMinutes(10))
 *                 .build());
 * }</pre>
 */
public final class ConcordConfiguration<K, V> implements CompleteConfiguration<K, V> {
    private static final long serialVersionUID = 1;

    private final MutableConfiguration<K, V> standard;
    private final @Nullable Long maxEntries;
    private final @Nullable Long maxBytes;
    private final @Nullable Long nearEntries;
    private final @Nullable Duration refreshAfter;
    private final transient @Nullable Marshaller keyMarshaller;
    private final transient @Nullable Marshaller valueMarshaller;
    private final List<Class<?>> allowed;

    private ConcordConfiguration(
            MutableConfiguration<K, V> standard,
            @Nullable Long maxEntries,
            @Nullable Long maxBytes,
            @Nullable Long nearEntries,
            @Nullable Duration refreshAfter,
            @Nullable Marshaller keyMarshaller,
            @Nullable Marshaller valueMarshaller,
            List<Class<?>> allowed) {
        this.standard = new MutableConfiguration<>(standard);
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
        this.nearEntries = nearEntries;
        this.refreshAfter = refreshAfter;
        this.keyMarshaller = keyMarshaller;
        this.valueMarshaller = valueMarshaller;
        this.allowed = List.copyOf(allowed);
    }

    /** Returns a builder for a cache with these key and value types, which are checked at run time. */
    public static <K, V> Builder<K, V> builder(Class<K> keyType, Class<V> valueType) {
        return new Builder<>(keyType, valueType);
    }

    /** Converts any JCache configuration. */
    static <K, V> ConcordConfiguration<K, V> of(Configuration<K, V> configuration) {
        if (configuration instanceof ConcordConfiguration<K, V> ours) {
            return ours;
        }
        MutableConfiguration<K, V> standard = configuration instanceof CompleteConfiguration<K, V> complete
                ? new MutableConfiguration<>(complete)
                : new MutableConfiguration<K, V>()
                        .setTypes(configuration.getKeyType(), configuration.getValueType())
                        .setStoreByValue(configuration.isStoreByValue());
        return new ConcordConfiguration<>(standard, null, null, null, null, null, null, typeArguments(configuration));
    }

    /**
     * Returns the classes in the generic key and value types, which {@code getKeyType} and {@code getValueType} erase:
     * for example {@code Product} for a {@code new MutableConfiguration<String, List<Product>>() {}}, or for a
     * configuration that is an equivalent {@link ParameterizedType}.
     */
    private static List<Class<?>> typeArguments(Configuration<?, ?> configuration) {
        return List.copyOf(ClassFilter.mentionedBy(genericTypes(configuration)));
    }

    /** Returns the generic key and value types (see {@link #typeArguments}), or an empty array if they are unknown. */
    static Type[] genericTypes(Configuration<?, ?> configuration) {
        Type type = configuration instanceof ParameterizedType itself
                ? itself
                : configuration.getClass().getGenericSuperclass();
        return type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
    }

    /** Returns a copy with the options that can change while a cache is open. */
    ConcordConfiguration<K, V> withRuntimeState(
            boolean statistics, boolean management, List<CacheEntryListenerConfiguration<K, V>> listeners) {
        MutableConfiguration<K, V> changed = new MutableConfiguration<>(standard)
                .setStatisticsEnabled(statistics)
                .setManagementEnabled(management);
        for (CacheEntryListenerConfiguration<K, V> before : standard.getCacheEntryListenerConfigurations()) {
            changed.removeCacheEntryListenerConfiguration(before);
        }
        listeners.forEach(changed::addCacheEntryListenerConfiguration);
        return new ConcordConfiguration<>(
                changed, maxEntries, maxBytes, nearEntries, refreshAfter, keyMarshaller, valueMarshaller, allowed);
    }

    /** Returns a copy with another expiry policy. */
    ConcordConfiguration<K, V> withExpiryPolicy(Factory<? extends ExpiryPolicy> policy) {
        return new ConcordConfiguration<>(
                new MutableConfiguration<>(standard).setExpiryPolicyFactory(policy),
                maxEntries,
                maxBytes,
                nearEntries,
                refreshAfter,
                keyMarshaller,
                valueMarshaller,
                allowed);
    }

    /** Returns whether entries never expire, by choice or by default. */
    boolean isEternal() {
        return standard.getExpiryPolicyFactory().equals(EternalExpiryPolicy.factoryOf());
    }

    MutableConfiguration<K, V> toMutable() {
        return new MutableConfiguration<>(standard);
    }

    /** Returns the maximum number of entries: {@link Long#MAX_VALUE} if unbounded, empty if left to the settings. */
    public OptionalLong maxEntries() {
        return maxEntries == null ? OptionalLong.empty() : OptionalLong.of(maxEntries);
    }

    /**
     * Returns the maximum size of all keys and values in bytes: {@link Long#MAX_VALUE} if unbounded, empty if left to
     * the settings.
     */
    public OptionalLong maxBytes() {
        return maxBytes == null ? OptionalLong.empty() : OptionalLong.of(maxBytes);
    }

    /**
     * Returns the maximum number of near-cache entries: 0 if the near cache is disabled, empty if left to the settings.
     */
    public OptionalLong nearEntries() {
        return nearEntries == null ? OptionalLong.empty() : OptionalLong.of(nearEntries);
    }

    /** Returns the age from which a hit starts a background reload: zero for never, empty if left to the settings. */
    public Optional<Duration> refreshAfter() {
        return Optional.ofNullable(refreshAfter);
    }

    @Nullable
    Marshaller keyMarshaller() {
        return keyMarshaller;
    }

    @Nullable
    Marshaller valueMarshaller() {
        return valueMarshaller;
    }

    List<Class<?>> allowed() {
        return allowed;
    }

    @Override
    public Class<K> getKeyType() {
        return standard.getKeyType();
    }

    @Override
    public Class<V> getValueType() {
        return standard.getValueType();
    }

    @Override
    public boolean isStoreByValue() {
        return standard.isStoreByValue();
    }

    @Override
    public boolean isReadThrough() {
        return standard.isReadThrough();
    }

    @Override
    public boolean isWriteThrough() {
        return standard.isWriteThrough();
    }

    @Override
    public boolean isStatisticsEnabled() {
        return standard.isStatisticsEnabled();
    }

    @Override
    public boolean isManagementEnabled() {
        return standard.isManagementEnabled();
    }

    @Override
    public Iterable<CacheEntryListenerConfiguration<K, V>> getCacheEntryListenerConfigurations() {
        return standard.getCacheEntryListenerConfigurations();
    }

    @Override
    public Factory<CacheLoader<K, V>> getCacheLoaderFactory() {
        return standard.getCacheLoaderFactory();
    }

    @Override
    public Factory<CacheWriter<? super K, ? super V>> getCacheWriterFactory() {
        return standard.getCacheWriterFactory();
    }

    @Override
    public Factory<ExpiryPolicy> getExpiryPolicyFactory() {
        return standard.getExpiryPolicyFactory();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConcordConfiguration<?, ?> that
                && standard.equals(that.standard)
                && Objects.equals(maxEntries, that.maxEntries)
                && Objects.equals(maxBytes, that.maxBytes)
                && Objects.equals(nearEntries, that.nearEntries)
                && Objects.equals(refreshAfter, that.refreshAfter)
                && Objects.equals(keyMarshaller, that.keyMarshaller)
                && Objects.equals(valueMarshaller, that.valueMarshaller)
                && allowed.equals(that.allowed);
    }

    @Override
    public int hashCode() {
        return Objects.hash(standard, maxEntries, maxBytes, allowed);
    }

    /** Builds a {@link ConcordConfiguration}. Arguments must not be null. Not thread-safe. */
    public static final class Builder<K, V> {
        private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

        private final MutableConfiguration<K, V> standard;
        private final List<Class<?>> allowed = new ArrayList<>();
        private @Nullable Long maxEntries;
        private @Nullable Long maxBytes;
        private @Nullable Long nearEntries;
        private @Nullable Duration refreshAfter;
        private @Nullable Marshaller keyMarshaller;
        private @Nullable Marshaller valueMarshaller;

        private Builder(Class<K> keyType, Class<V> valueType) {
            standard = new MutableConfiguration<K, V>().setTypes(keyType, valueType);
        }

        /**
         * Expires entries this long after their value was last written.
         *
         * @param time rounded down to milliseconds
         * @throws IllegalArgumentException if it is less than one or more than {@link Long#MAX_VALUE} milliseconds
         */
        public Builder<K, V> timeToLive(Duration time) {
            if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException("a time to live must be a millisecond or more, and at most "
                        + LONGEST.toMillis() + " ms: " + time + "; omit it for entries that never expire");
            }
            return expiry(ModifiedExpiryPolicy.factoryOf(
                    new javax.cache.expiry.Duration(TimeUnit.MILLISECONDS, time.toMillis())));
        }

        /** Sets the expiry policy. A custom policy, unlike the standard JSR-107 ones, is called on each operation. */
        public Builder<K, V> expiry(Factory<? extends ExpiryPolicy> policy) {
            standard.setExpiryPolicyFactory(policy);
            return this;
        }

        /** Enables read-through: the loader is called on a miss and by {@code loadAll}. */
        public Builder<K, V> readThrough(Factory<? extends CacheLoader<K, V>> loader) {
            standard.setReadThrough(true);
            return loader(loader);
        }

        /** Sets a loader that is used only by {@code loadAll}. */
        public Builder<K, V> loader(Factory<? extends CacheLoader<K, V>> loader) {
            standard.setCacheLoaderFactory(loader);
            return this;
        }

        /**
         * Enables refresh-ahead: a hit on an entry of at least this age returns immediately, and one node reloads the
         * value in the background. Applies to read-through and to {@code get(key, loader)} in this JVM.
         *
         * @param age at least a millisecond; zero disables refresh-ahead
         * @throws IllegalArgumentException if it is out of range
         */
        public Builder<K, V> refreshAfter(Duration age) {
            if (!age.isZero() && (age.compareTo(Duration.ofMillis(1)) < 0 || age.compareTo(LONGEST) > 0)) {
                throw new IllegalArgumentException(
                        "refreshAfter must be zero, or from 1 to " + LONGEST.toMillis() + " ms: " + age);
            }
            refreshAfter = age;
            return this;
        }

        /** Enables write-through: each change is passed to the writer before it is stored. */
        public Builder<K, V> writeThrough(Factory<? extends CacheWriter<? super K, ? super V>> writer) {
            standard.setWriteThrough(true).setCacheWriterFactory(writer);
            return this;
        }

        /** Adds a listener. */
        public Builder<K, V> listener(CacheEntryListenerConfiguration<K, V> listener) {
            standard.addCacheEntryListenerConfiguration(listener);
            return this;
        }

        /** Enables or disables statistics. Disabled by default. */
        public Builder<K, V> statistics(boolean on) {
            standard.setStatisticsEnabled(on);
            return this;
        }

        /** Enables or disables the configuration MXBean. Disabled by default. */
        public Builder<K, V> management(boolean on) {
            standard.setManagementEnabled(on);
            return this;
        }

        /**
         * Sets the maximum number of entries, beyond which entries are evicted.
         *
         * @throws IllegalArgumentException if {@code count} is less than 1
         */
        public Builder<K, V> maxEntries(long count) {
            maxEntries = positive(count, "maxEntries");
            return this;
        }

        /**
         * Sets the maximum size of all keys and values as stored, beyond which entries are evicted.
         *
         * @throws IllegalArgumentException if {@code bytes} is less than 1
         */
        public Builder<K, V> maxBytes(long bytes) {
            maxBytes = positive(bytes, "maxBytes");
            return this;
        }

        /** Disables eviction. Writes that add data are rejected once the store reaches {@code memory.max}. */
        public Builder<K, V> unbounded() {
            maxEntries = CacheDefinition.UNBOUNDED;
            maxBytes = CacheDefinition.UNBOUNDED;
            return this;
        }

        /**
         * Sets the maximum number of decoded values in the near cache.
         *
         * @throws IllegalArgumentException if {@code maxEntries} is less than 1
         */
        public Builder<K, V> nearCache(long maxEntries) {
            nearEntries = positive(maxEntries, "nearCache");
            return this;
        }

        /** Disables the near cache, so that every read decodes its value. */
        public Builder<K, V> withoutNearCache() {
            nearEntries = 0L;
            return this;
        }

        private static long positive(long value, String what) {
            if (value < 1) {
                throw new IllegalArgumentException(what + " must be 1 or more: " + value);
            }
            return value;
        }

        /**
         * Sets the marshaller for keys; equal keys must yield equal bytes. A
         * {@link io.concordcache.raft.marshal.StandardMarshaller} stores new entries in the format of version 0.1; use
         * it while 0.1 applications share the cache.
         */
        public Builder<K, V> keyMarshaller(Marshaller marshaller) {
            keyMarshaller = marshaller;
            return this;
        }

        /**
         * Sets the marshaller for values; every node that opens the cache must configure it. The class filter and the
         * settings {@code marshaller} and {@code compression} do not apply. Each hit decodes the value, unless
         * {@link Marshaller#isImmutable} permits sharing.
         */
        public Builder<K, V> valueMarshaller(Marshaller marshaller) {
            valueMarshaller = marshaller;
            return this;
        }

        /** Allows further classes in keys and values, besides the declared types and the types of their fields. */
        public Builder<K, V> allow(Class<?>... classes) {
            allowed.addAll(List.of(classes));
            return this;
        }

        public ConcordConfiguration<K, V> build() {
            return new ConcordConfiguration<>(
                    standard, maxEntries, maxBytes, nearEntries, refreshAfter, keyMarshaller, valueMarshaller, allowed);
        }
    }
}
