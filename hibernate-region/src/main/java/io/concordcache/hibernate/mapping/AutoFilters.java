package io.concordcache.hibernate.mapping;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.hibernate.Filter;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/** The filters that a mapping enables in every session: that of {@code @TenantId}, and the auto-enabled ones. Immutable. */
public final class AutoFilters {
    private final Set<String> names = new HashSet<>();
    private final Set<String> collections = new HashSet<>();

    public AutoFilters(SessionFactoryImplementor factory) {
        Map<String, Filter> enabled = new HashMap<>();
        LoadQueryInfluencers session = new LoadQueryInfluencers(factory) {
            // Hibernate would require the filters' arguments.
            @Override
            public Map<String, Filter> getEnabledFilters() {
                return enabled;
            }
        };
        factory.getAutoEnabledFilters().forEach(filter -> names.add(filter.getFilterName()));
        if (factory.getDefinedFilterNames().contains(CacheMapping.TENANT_FILTER)) {
            names.add(CacheMapping.TENANT_FILTER);
        }
        names.forEach(name -> enabled.put(name, session.enableFilter(name)));
        factory.getMappingMetamodel().forEachCollectionDescriptor(collection -> {
            if (!names.isEmpty() && collection.hasCache() && collection.isAffectedByEnabledFilters(session)) {
                collections.add(collection.getRole());
            }
        });
    }

    /** Returns the cached collections to which these filters apply, so that Hibernate never asks the cache for them. */
    public Set<String> collections() {
        return Set.copyOf(collections);
    }

    /** Returns why Hibernate will not ask the cache for a collection in this session, or null if no filter prevents that. */
    public @Nullable MissReason bypassReason(CollectionPersister collection, SharedSessionContractImplementor session) {
        Set<String> enabled = session.getLoadQueryInfluencers().getEnabledFilterNames();
        boolean isAutomatic = collections.contains(collection.getRole());
        if ((!isAutomatic && names.containsAll(enabled)) || !collection.isAffectedByEnabledFilters(session)) {
            return null;
        }
        return isAutomatic && enabled.containsAll(names) ? MissReason.BYPASSED_AUTO_FILTER : MissReason.BYPASSED_FILTER;
    }
}
