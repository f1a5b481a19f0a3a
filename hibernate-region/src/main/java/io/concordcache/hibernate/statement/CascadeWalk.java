package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.RowValues;
import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.CascadeGraph;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.store.ClearCause;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import io.concordcache.hibernate.transaction.ConflictCheck;
import io.concordcache.hibernate.transaction.RowSnapshot;
import io.concordcache.hibernate.transaction.SessionLocks;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Follows a write through the database's cascades, and locks the readers of the rows that it reaches. Used once, on the session's thread. */
final class CascadeWalk {
    /** Ends the walk through a deep tree or a cycle of rows. */
    private static final int MAX_STEPS = 1_000;

    private final WriteContext context;
    private final CascadeGraph cascades;
    private final Deque<Cascade> path = new ArrayDeque<>();
    private int steps;

    CascadeWalk(WriteContext context, CascadeGraph cascades) {
        this.context = context;
        this.cascades = cascades;
    }

    /** Returns the rules that a write triggers directly. */
    List<Cascade> rulesOf(RowWrite write) {
        return cascades.causedBy(write.change()).stream()
                .filter(rule -> !Set.of().equals(write.updatedAmong(rule.cause().columns())))
                .toList();
    }

    void follow(RowWrite cause) {
        Map<Cascade, RowSet> reached = new LinkedHashMap<>();
        rulesOf(cause)
                .forEach(rule -> reached.put(
                        rule,
                        cause.rows()
                                .referrers(
                                        context.cache()
                                                .mapping()
                                                .table(rule.effect().table()),
                                        rule.link(),
                                        searchOf(cause, rule))));
        context.findEmpty(reached.entrySet().stream()
                .filter(each -> needsSelect(each.getKey()))
                .map(Map.Entry::getValue)
                .toList());
        reached.forEach((rule, rows) -> follow(cause, rule, rows));
    }

    /** The database follows no rule after a soft delete, nor one that only the mapping has. */
    private RowSet.Search searchOf(RowWrite cause, Cascade rule) {
        DatabaseSchema schema = context.cache().database().schema();
        EntityRow entity = cause.entity();
        boolean isFollowed = schema != null
                && (entity == null || !entity.layout().isSoftDeletable())
                && schema.cascades().stream()
                        .anyMatch(actual ->
                                actual.effect().table().equals(rule.effect().table())
                                        && actual.cause().equals(rule.cause())
                                        && actual.link().equals(rule.link()));
        return isFollowed ? RowSet.Search.BY_STATEMENT : RowSet.Search.ADDITIONAL;
    }

    private boolean needsSelect(Cascade rule) {
        return readersOf(rule.effect())
                .filter(reader -> !context.locks().isCleared(context.cache().handleOf(reader.role())))
                .flatMap(reader -> Stream.ofNullable(reader.keys()))
                .anyMatch(keys -> !rule.link().keySet().containsAll(keys.columns()));
    }

    private void follow(RowWrite cause, Cascade rule, RowSet rows) {
        List<RoleHandle> below = cascades.closureOf(rule.effect()).stream()
                .flatMap(this::readersOf)
                .map(each -> context.cache().handleOf(each.role()))
                .distinct()
                .filter(role -> !context.locks().isCleared(role))
                .toList();
        if (below.isEmpty()) {
            return;
        }
        path.push(rule);
        try {
            if (lockIfOverwritten(cause, rule, below)) {
                return;
            }
            if (rule.link().isEmpty() || ++steps > MAX_STEPS) {
                throw new UnknownKeysException(ClearCause.CASCADE);
            }

            RowWrite effect = new RowWrite(rule.effect(), rows, RowValues.EMPTY, Set.of(), null);
            readersOf(rule.effect()).forEach(each -> new DependentLocker(context, effect, each).lock());
            // Two rounds through a cycle, even without rows, add the checks for all that others may add meanwhile.
            boolean isExhausted = Collections.frequency(path, rule) > 2
                    && rows.read(rows.restricted(), context.selectorFor(below.get(0)))
                            .isEmpty();
            if (!isExhausted) {
                follow(effect);
            }
        } catch (UnknownKeysException e) {
            below.forEach(role -> context.locks().lockAll(role, e.reason()));
        } finally {
            path.pop();
        }
    }

    /** Returns true for an update that writes back the referenced value. It cascades only if another transaction has changed that, and so cleared the roles. */
    private boolean lockIfOverwritten(RowWrite cause, Cascade rule, List<RoleHandle> below) {
        Set<String> referenced = cause.updatedAmong(rule.cause().columns());
        EntityRow entity = cause.entity();
        if (referenced == null
                || entity == null
                || !cause.assigned().has(referenced)
                || context.cache().settings().sqlChanges().isEnabled()) {
            return false;
        }
        SessionLocks locks = context.locks();
        RowSnapshot snapshot = entity.snapshot();
        RowValues loaded = entity.loaded(referenced);
        long since;
        List<RowValues> before;
        if (snapshot != null && loaded.has(referenced) && locks.rows().isAfterRollbacks(snapshot.since())) {
            since = snapshot.since();
            before = List.of(loaded);
        } else {
            since = context.began();
            before = cause.rows().read(referenced, context.selectorFor(below.get(0)));
        }
        if (before.size() != 1
                || !referenced.stream().allMatch(column -> before.get(0).agrees(cause.assigned(), column))) {
            return false;
        }
        for (RoleHandle role : below) {
            locks.lockOnConflict(List.of(new ConflictCheck(role, role.marker(), since)), role, since, () -> {
                locks.lockPart(role, RoleLock.storedSince(since));
                locks.lockUnreported(role, List.of(role.marker()));
            });
        }
        return true;
    }

    private Stream<Dependency> readersOf(TableChange change) {
        return context.cache().database().graph().dependenciesOn(change.table()).stream()
                .filter(each -> each.isAffectedBy(change));
    }
}
