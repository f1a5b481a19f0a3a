package io.concordcache.hibernate.region;

import io.concordcache.hibernate.sql.TextCache;
import io.concordcache.hibernate.transaction.SessionReads;

/** Keeps the {@link RemoteLookups} of each recent SQL text, because the queries of one region differ widely in their hits and durations. Thread-safe. */
final class QueryLookups {
    private final TextCache<RemoteLookups> results = new TextCache<>(lookups -> 1);

    /** Returns the lookups of the query's results. */
    RemoteLookups ofResults(SessionReads.Query query) {
        String sql = query.statement().getSqlString();
        RemoteLookups known = results.get(sql);
        if (known == null) {
            known = new RemoteLookups();
            results.put(sql, known);
        }
        return known;
    }
}
