package io.concordcache.hibernate.config;

import io.concordcache.raft.core.value.CacheDefinition;
import java.util.List;

/** The caches that an application has configured for a region factory that Concord's replaces. Not API. */
public interface ReplacedCaches {
    /** The Hibernate property that holds an instance. */
    String PROPERTY = "io.concordcache.hibernate.replaced-caches";

    /** Returns definitions whose origins say which values they specify. Among equal sources, the first counts. May block. */
    List<CacheDefinition> limitsOf(String qualifiedRegionName);

    /** Runs the action whenever the application clears the cache of this name. Returns what ends that. May block. */
    Runnable onClear(String qualifiedRegionName, Runnable action);
}
