package io.concordcache.hibernate.region;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.Mutation;
import org.hibernate.cache.spi.QueryResultsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Caches query results with the start time of their transaction, which Hibernate compares with the
 * {@link TimestampsRegionImpl}.
 */
public final class QueryResultsRegionImpl extends BaseRegion implements QueryResultsRegion {
    private final ValueTag tag;

    public QueryResultsRegionImpl(RegionContext context, String name) {
        super(context, name, RegionSettings.Kind.QUERY);
        tag = new ValueTag(context, CacheMapping::querySignature);
    }

    private Bytes key(Object key, SharedSessionContractImplementor session) {
        return context().keys().ofQuery(key, context().settings().namespace(), session);
    }

    @Override
    public @Nullable Object getFromCache(Object key, SharedSessionContractImplementor session) {
        return tag.isAvailable() ? value(key(key, session), tag.get()) : null;
    }

    /**
     * Caches a result without waiting, unless the transaction has changes, which the result might expose before the
     * commit.
     */
    @Override
    public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
        if (!tag.isAvailable() || !isUsable() || TransactionSync.of(session).hasPending()) {
            return;
        }
        Bytes bytes = context().values().write(getName(), tag.get(), value);
        if (bytes != null) {
            Bytes name = key(key, session);
            offer(name, new Command.Write(cacheId(), name, Condition.ANY, new Mutation.Put(bytes, Expiry.BY_RULE)));
        }
    }
}
