package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.hibernate.transaction.QueryOutcome;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import org.jspecify.annotations.Nullable;

/** Counts each lookup of a query region both for that region and for its query. */
record ResultCounters(RoleCounters region, MissReporter reporter) {
    /** Follows a query whose cached result Hibernate has received, and may have found stale. */
    void end(SessionReads.Query query, boolean isLocal) {
        if (query.outcome().rejection() == null) {
            hit(query, isLocal);
        } else {
            rejected(query);
        }
    }

    void sample(SessionReads.Query query, boolean isLocal) {
        hit(query, isLocal);
        reporter.onQueryHit(query.statement().getSqlString(), MissReporter.SAMPLE);
    }

    private void hit(SessionReads.Query query, boolean isLocal) {
        region.hit(isLocal);
        query.outcome().setCount(QueryOutcome.Count.HIT);
        reporter.countHit(query.statement().getSqlString());
    }

    void miss(SessionReads.@Nullable Query query, MissReason reason) {
        region.count(reason);
        if (query != null) {
            report(query, reason, null, null);
        }
    }

    /** The same for a key that was looked up. */
    void miss(SessionReads.Query query, MissReason reason, Bytes key) {
        report(query, region.count(reason, key), null, null);
    }

    /** Counts a result that a query space or guard has not proven current. */
    void rejected(SessionReads.Query query) {
        if (query.outcome().rejection() instanceof QueryOutcome.Rejection why) {
            region.count(why.reason());
            report(query, why.reason(), why.detail(), why.write());
        } else {
            miss(query, MissReason.OUTDATED);
        }
    }

    private void report(
            SessionReads.Query query, MissReason reason, @Nullable String detail, @Nullable TracedWrite write) {
        query.outcome().setCount(QueryOutcome.Count.MISS);
        reporter.onQueryMiss(query.statement().getSqlString(), new QueryCounters.Cause(reason, detail), write);
    }
}
