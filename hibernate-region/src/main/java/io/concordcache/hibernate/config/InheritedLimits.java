package io.concordcache.hibernate.config;

import io.concordcache.raft.core.CacheDefinition;
import java.util.List;

/** The bounds and TTLs that an application has configured for a region factory that Concord's replaces. Not API. */
public interface InheritedLimits {
    /** The Hibernate property that holds an instance. */
    String PROPERTY = "io.concordcache.hibernate.inherited-limits";

    /** Returns definitions whose origins say which values they specify. Among equal sources, the first counts. May block. */
    List<CacheDefinition> of(String qualifiedRegionName);
}
