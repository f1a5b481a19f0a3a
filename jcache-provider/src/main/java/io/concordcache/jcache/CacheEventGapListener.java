package io.concordcache.jcache;

import javax.cache.Cache;

/** An additional interface for a {@link javax.cache.event.CacheEntryListener} that must know when it may have missed events. */
public interface CacheEventGapListener {
    /**
     * Called in place of events that may be missing, and before any later event. Reread the cache here if you depend on every change; later
     * events may repeat what that read has seen. Adjacent gaps may be reported as one.
     *
     * <p>Runs on the same threads as the listener's other methods, and never concurrently with them. Its filter is not asked. After a
     * {@link CacheUnavailableException} it is called again a second later; events may come in between. Any other exception is
     * logged, and fails no cache operation.
     *
     * @param cache the cache with which the listener is registered; not null
     */
    void onGap(Cache<?, ?> cache);
}
