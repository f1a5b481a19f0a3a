package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.compat.query.CacheableExecution;
import io.concordcache.hibernate.compat.query.GeneratedSelect;
import io.concordcache.hibernate.compat.query.SelectShape;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.MissReporter;
import io.concordcache.hibernate.region.QueryCounters;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.transaction.QueryOutcome;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.List;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;

/** Reports the selects that no lookup has explained, because Hibernate has not asked the cache. */
record UncachedSelects(RegionContext context) {
    private static final List<String> LOCKS = List.of(" for update", " for share", " for no key", " lock in share");

    /** Precedes a select, and returns what must run after its end. */
    Runnable begin(
            ExecutionContext execution, SessionReads reads, SessionReads.Query query, @Nullable SelectShape shape) {
        JdbcOperationQuery select = query.statement();
        MissReporter reporter = context.misses();
        boolean isLoader = shape == null ? reads.load() != null : !CacheableExecution.isOfQuery(execution);
        Role role = isLoader ? roleOf(select, shape) : null;
        String name = role == null ? null : role.name();
        boolean followsMiss = isLoader && reporter.takeMiss(name);
        return () -> {
            QueryOutcome.Count count = query.outcome().count();
            if (!followsMiss && count == QueryOutcome.Count.NOTHING) {
                MissReason reason = reasonOf(execution, reporter.withoutValues(select.getSqlString()), isLoader, role);
                reporter.onQueryMiss(select.getSqlString(), new QueryCounters.Cause(reason, name), null);
            } else if (followsMiss && count == QueryOutcome.Count.HIT) {
                reporter.onQueryHit(select.getSqlString(), "the query cache answers that miss");
            }
            if (followsMiss && reads.multiLoad() != null) {
                reporter.keepMiss(name);
            }
        };
    }

    private static @Nullable Role roleOf(JdbcOperationQuery loader, @Nullable SelectShape shape) {
        if (shape == null) {
            return null;
        }
        if (shape.loadedRole() instanceof String collection) {
            return new Role(Role.Kind.COLLECTION, collection);
        }
        return GeneratedSelect.selectedEntityOf(loader) instanceof String entity
                ? new Role(Role.Kind.ENTITY, entity)
                : null;
    }

    private MissReason reasonOf(ExecutionContext execution, String sql, boolean isLoader, @Nullable Role role) {
        boolean lacksRequest =
                isLoader ? role != null && !context.mapping().cachedRoles().contains(role) : lacksHint(execution);
        if (!lacksRequest || takesLock(sql)) {
            return MissReason.NOT_ASKED;
        }
        if (context.settings().automatic()) {
            return MissReason.NOT_ADMITTED;
        }
        return isLoader ? MissReason.UNCACHED_MAPPING : MissReason.UNCACHED_QUERY;
    }

    private boolean lacksHint(ExecutionContext execution) {
        Boolean hint = execution.getQueryOptions().isResultCachingEnabled();
        return hint == null
                || (hint && !context.sessionFactory().getSessionFactoryOptions().isQueryCacheEnabled());
    }

    private static boolean takesLock(String sql) {
        for (String lock : LOCKS) {
            if (sql.contains(lock)) {
                return true;
            }
        }
        return false;
    }
}
