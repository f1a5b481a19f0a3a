package io.concordcache.jcache.management;

import java.lang.ref.WeakReference;
import java.util.function.Supplier;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.management.CacheMXBean;

/** A cache's configuration as an MXBean, which does not keep the cache in memory. */
final class ConfigurationBean implements CacheMXBean {
    private static final CompleteConfiguration<?, ?> NONE = new MutableConfiguration<>();

    private final WeakReference<Supplier<CompleteConfiguration<?, ?>>> source;

    /** @param source must stay reachable for as long as the cache is */
    ConfigurationBean(Supplier<CompleteConfiguration<?, ?>> source) {
        this.source = new WeakReference<>(source);
    }

    /** Returns the current configuration, or an empty one if the cache was garbage collected. */
    private CompleteConfiguration<?, ?> now() {
        Supplier<CompleteConfiguration<?, ?>> known = source.get();
        return known == null ? NONE : known.get();
    }

    @Override
    public String getKeyType() {
        return now().getKeyType().getName();
    }

    @Override
    public String getValueType() {
        return now().getValueType().getName();
    }

    @Override
    public boolean isReadThrough() {
        return now().isReadThrough();
    }

    @Override
    public boolean isWriteThrough() {
        return now().isWriteThrough();
    }

    @Override
    public boolean isStoreByValue() {
        return now().isStoreByValue();
    }

    @Override
    public boolean isStatisticsEnabled() {
        return now().isStatisticsEnabled();
    }

    @Override
    public boolean isManagementEnabled() {
        return now().isManagementEnabled();
    }
}
