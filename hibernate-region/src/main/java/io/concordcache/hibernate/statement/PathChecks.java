package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.KeySource;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.transaction.ConflictCheck;
import io.concordcache.hibernate.transaction.SessionLocks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Finds the checks that notice a row joining the path of a cascade after it was selected. The entries below such a row were not
 * invalidated by its move, but those of a role that reads its foreign key were. That role is the <i>witness</i>.
 */
final class PathChecks {
    private final WriteContext context;

    PathChecks(WriteContext context) {
        this.context = context;
    }

    /**
     * Returns nothing if the reader would notice such a move itself.
     *
     * @param wanted the columns that are needed of the rows
     * @throws UnknownKeysException if nothing would notice it
     */
    List<ConflictCheck> of(RowSet rows, Set<String> wanted, Dependency reader) {
        boolean needsNone = rows.restricted().containsAll(wanted) || reader.readsAll(rows.restricted());
        List<ConflictCheck> checks = new ArrayList<>();
        for (RowSet step = needsNone ? rows.selectedParent() : rows; step != null; step = step.selectedParent()) {
            if (!step.isById()) {
                checks.add(checkOf(step));
                coverOwnMoves(step.table().name(), reader);
            }
        }
        return checks;
    }

    /** The checks do not see the transaction's own moves, so the selects must. */
    private void coverOwnMoves(String table, Dependency reader) {
        SessionLocks locks = context.locks();
        if (!locks.isDeferred()) {
            context.cache()
                    .warnOnce(
                            reader.role(),
                            "A delete in a stateless session, or outside the session's own transaction, clears all cached entries of "
                                    + reader.role().label() + ", because it cascades through " + table
                                    + ". If that is frequent, use an ordinary session");
        }
        if (!locks.detectsConflicts()) {
            throw new UnknownKeysException(ClearCause.CASCADE);
        }
        if (!context.mutation().statements().executeEarlier()) {
            locks.rows().postpone(() -> {
                if (locks.rows().hasUpdated(table)) {
                    locks.lockAll(context.cache().handleOf(reader.role()), ClearCause.CASCADE);
                }
            });
        }
    }

    private ConflictCheck checkOf(RowSet step) {
        RowValues example = step.example();
        List<Dependency> witnesses = witnesses(context.cache(), step.table().name(), step.restricted());
        for (Dependency witness : witnesses) {
            KeySource keys = witness.keys();
            if (keys != null && keys.referrers() == null && example.has(keys.columns())) {
                return context.invalidator(witness.role())
                        .checkOf(
                                context.session(),
                                context.toId(witness.role(), example.get(keys.columns())),
                                context.began());
            }
        }
        if (witnesses.isEmpty()) {
            throw new UnknownKeysException(ClearCause.CASCADE);
        }
        return new ConflictCheck(context.cache().handleOf(witnesses.get(0).role()), null, context.began());
    }

    static List<Dependency> witnesses(RegionContext cache, String table, Set<String> foreignKey) {
        return cache.mapping().graph().dependenciesOn(table).stream()
                .filter(each -> each.isPerEntry() || each.use() == Dependency.Use.ELEMENTS)
                .filter(each -> each.role().kind() != Role.Kind.NATURAL_ID
                        && each.readsAll(foreignKey)
                        && !cache.freshness().watches(each.role()))
                .sorted(Comparator.comparing(
                        Dependency::isPerEntry)) // a collection changes less often than its elements
                .toList();
    }
}
