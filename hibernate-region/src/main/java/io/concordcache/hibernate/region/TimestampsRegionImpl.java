package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Entry;
import org.hibernate.cache.spi.TimestampsRegion;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/**
 * Records when each query space (table) last changed. A space's entry is empty, and its version is the timestamp. While
 * a transaction that changes the space commits, the entry is absent and all query results for the space are stale.
 */
public final class TimestampsRegionImpl extends BaseRegion implements TimestampsRegion {
    public TimestampsRegionImpl(RegionContext context, String name) {
        super(context, name, RegionSettings.Kind.TIMESTAMPS);
    }

    /**
     * Returns the timestamp, or {@link Long#MAX_VALUE} if it is unknown. Never returns null, which would mean "never
     * changed".
     */
    @Override
    public Object getFromCache(Object key, SharedSessionContractImplementor session) {
        Bytes space = KeyCodec.ofQuerySpace(key);
        TransactionSync transaction = TransactionSync.of(session);
        if (!isUsable() || transaction.isSpacePending(this, space)) {
            return Long.MAX_VALUE;
        }
        Entry entry = entry(space);
        if (entry != null) {
            return entry.version();
        }
        // Never written, evicted, or a writer's lock expired: recreate the entry unless it is locked.
        var unused = store().offer(
                        this, new Command.PutFromLoad(slot(space), transaction.getCachingTimestamp(), Bytes.EMPTY));
        return Long.MAX_VALUE;
    }

    /** Marks the space as changed. Ignores Hibernate's timestamp in favour of those of the lock and unlock commands. */
    @Override
    public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
        TransactionSync.of(session).markSpaceChanged(this, KeyCodec.ofQuerySpace(key));
    }
}
