package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.compat.statement.Mutation;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.database.InputAnalysis;
import io.concordcache.hibernate.guard.Guard;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.region.GuardRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.store.UnlockScope;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.hibernate.transaction.UnlockWaits;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;

/** Tells {@link UnlockWaits} from a statement's tables which unlocks concern it. Thread-safe. */
record StatementUnlockWaits(RegionContext context) {
    /** Returns the {@linkplain UnlockWaits#queryTimestamp timestamp of the query}. */
    long beforeQuery(ExecutionContext execution, JdbcOperationQuery query) {
        TransactionSync transaction = TransactionSync.of(execution.getSession());
        UnlockWaits waits = transaction.unlockWaits();
        // A find with a fetch plan may already hold cached values, which are older than a new timestamp.
        if (waits.mayAdvance()
                && !(transaction.reads().find() != null && transaction.view().hasHit())) {
            boolean isCacheable =
                    Boolean.TRUE.equals(execution.getQueryOptions().isResultCachingEnabled());
            Set<String> tables = isCacheable && context.database().inputs() instanceof InputAnalysis inputs
                    ? inputs.spacesOf(query)
                    : Objects.requireNonNullElse(query.getAffectedTableNames(), Set.of());
            waits.beforeQuery(
                    tables.size(), scope -> leavesAbsent(scope, tables) || (isCacheable && hasSpace(scope, tables)));
        }
        return waits.queryTimestamp();
    }

    void beforeMutation(SharedSessionContractImplementor session, Mutation mutation) {
        UnlockWaits waits = TransactionSync.of(session).unlockWaits();
        if (waits.mayAdvance() && mutation.type() != MutationType.INSERT) {
            waits.beforeChange(scope -> leavesAbsent(scope, mutation.tables()));
        }
    }

    /** Returns whether the unlock leaves a key without an entry in a role that reads one of the tables. */
    private boolean leavesAbsent(UnlockScope scope, Collection<String> tables) {
        return !Collections.disjoint(
                scope.unfilledRoles(),
                UnlockScope.namesOf(tables.stream()
                        .flatMap(table -> context.database().graph().dependenciesOn(SqlNames.normalize(table)).stream())
                        .map(dependency -> context.handleOf(dependency.role()))
                        .collect(Collectors.toSet())));
    }

    private boolean hasSpace(UnlockScope scope, Set<String> tables) {
        return context.sessionFactory().getCache().getTimestampsCache().getRegion()
                        instanceof TimestampsRegionImpl timestamps
                && timestamps.isOpen()
                && tables.stream()
                        .anyMatch(table -> scope.keys().contains(timestamps.slot(KeyCodec.ofQuerySpace(table)))
                                || hasGuard(scope, timestamps.guards(), SqlNames.normalize(table)));
    }

    private static boolean hasGuard(UnlockScope scope, GuardRegion guards, String table) {
        return guards.isOpen()
                && scope.keys().contains(guards.slot(Guard.anyChangeOf(table).key()));
    }
}
