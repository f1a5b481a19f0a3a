package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.sql.TextCache;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.metrics.MissReason;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link RemoteLookups} of each recent SQL text of a client, because the queries of one region differ widely in their hits and durations.
 * Thread-safe.
 */
final class QueryLookups {
    private record OfText(RemoteLookups results, RemoteLookups checks) {}

    private final TextCache<OfText> texts = new TextCache<>(_ -> 1);

    /** Returns the lookups of the query's results. */
    RemoteLookups ofResults(SessionReads.Query query) {
        return of(query).results;
    }

    /**
     * Returns the lookups of the spaces and guards that have left the near cache since this client last read a result, usually because of a write.
     * They hit if the result is still current.
     *
     * @param name the key of the result, which is local
     * @return null if this read needs no such lookup, or the guards of its rows may show that the write has spared it
     */
    @Nullable
    RemoteLookups ofChecks(BaseRegion results, Bytes name, TimestampsRegionImpl timestamps, SessionReads.Query query) {
        GuardRegion guards = timestamps.guards();
        if (results.reader().isMember()
                || !timestamps.isUsable()
                || !guards.isUsable()
                || timestamps.store().isSlow()) {
            return null;
        }
        boolean lacksSpace = lacksSpace(timestamps, query);
        Object result =
                lacksSpace || lacksGuard(guards, query) ? results.reader().peekIfRead(name) : null;
        return result != null && (lacksSpace || guards.guardsOfRows(query, result) == null) ? of(query).checks : null;
    }

    private static boolean lacksSpace(TimestampsRegionImpl timestamps, SessionReads.Query query) {
        for (String space : query.spaces()) {
            if (isRemote(timestamps, KeyCodec.ofQuerySpace(space))) {
                return true;
            }
        }
        return false;
    }

    private static boolean lacksGuard(GuardRegion guards, SessionReads.Query query) {
        for (Guard guard : guards.guardsOf(query)) {
            if (isRemote(guards, guard.key())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Records which space or guard a query has not waited for.
     *
     * @param result the local result; null if the write need not be named
     */
    static void explainOmission(TimestampsRegionImpl timestamps, SessionReads.Query query, @Nullable Object result) {
        long loaded = result == null ? Stamp.ZERO : QueryCacheInternals.timestamp(result);
        for (String space : query.spaces()) {
            Bytes key = KeyCodec.ofQuerySpace(space);
            if (isRemote(timestamps, key)) {
                reject(
                        query,
                        TimestampsRegionImpl.describe(space),
                        result == null ? null : timestamps.writerSince(key, loaded));
                return;
            }
        }
        GuardRegion guards = timestamps.guards();
        for (Guard guard : guards.guardsOf(query)) {
            if (isRemote(guards, guard.key())) {
                reject(query, GuardRegion.describe(guard), result == null ? null : guards.writerSince(guard, loaded));
                return;
            }
        }
        query.outcome().reject(MissReason.NOT_AWAITED, null, null);
    }

    private static void reject(SessionReads.Query query, String detail, @Nullable TracedWrite write) {
        query.outcome().reject(MissReason.NOT_AWAITED, "probably outdated: " + detail, write);
    }

    /** A key that this node is storing is about to return. */
    private static boolean isRemote(BaseRegion region, Bytes key) {
        return !region.reader().isLocal(key) && !region.writer().isPending(key);
    }

    private OfText of(SessionReads.Query query) {
        String sql = query.statement().getSqlString();
        OfText known = texts.get(sql);
        if (known == null) {
            known = new OfText(new RemoteLookups(), new RemoteLookups());
            texts.put(sql, known);
        }
        return known;
    }
}
