package io.concordcache.jcache.management;

import java.lang.ref.WeakReference;
import javax.cache.management.CacheStatisticsMXBean;

/** {@link CacheStatistics} as an MXBean, which does not keep the cache in memory. */
final class StatisticsBean implements CacheStatisticsMXBean {
    private static final float PERCENT = 100;

    private final WeakReference<CacheStatistics> statistics;

    StatisticsBean(CacheStatistics statistics) {
        this.statistics = new WeakReference<>(statistics);
    }

    /** Returns the current statistics, or empty ones if the cache was garbage collected. */
    private CacheStatistics now() {
        CacheStatistics known = statistics.get();
        return known == null ? new CacheStatistics(nanos -> {}, nanos -> {}, nanos -> {}) : known;
    }

    @Override
    public void clear() {
        now().clear();
    }

    @Override
    public long getCacheHits() {
        return now().hits();
    }

    @Override
    public float getCacheHitPercentage() {
        return percentage(now().hits());
    }

    @Override
    public long getCacheMisses() {
        return now().misses();
    }

    @Override
    public float getCacheMissPercentage() {
        return percentage(now().misses());
    }

    private float percentage(long count) {
        long gets = getCacheGets();
        return gets == 0 ? 0 : count * PERCENT / gets;
    }

    @Override
    public long getCacheGets() {
        return now().hits() + now().misses();
    }

    @Override
    public long getCachePuts() {
        return now().puts();
    }

    @Override
    public long getCacheRemovals() {
        return now().removals();
    }

    @Override
    public long getCacheEvictions() {
        return now().evictions();
    }

    @Override
    public float getAverageGetTime() {
        return now().averageGetMicros();
    }

    @Override
    public float getAveragePutTime() {
        return now().averagePutMicros();
    }

    @Override
    public float getAverageRemoveTime() {
        return now().averageRemoveMicros();
    }
}
