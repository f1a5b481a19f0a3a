package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.RoleLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The locks that a transaction needs only if another has changed rows since it read them. Confined to the session's thread. */
final class ConditionalLocks {
    /** Bounds the size of the command, and the entities that the locks retain. */
    private static final int MAX_CHECKS = 1_000;

    private final Map<ConflictCheck, List<Runnable>> byCheck = new LinkedHashMap<>();
    private final Map<RoleHandle, Long> atRiskSince = new HashMap<>();

    private final List<Undecided> undecided = new ArrayList<>();
    private int count;

    private record Undecided(
            BooleanSupplier isRuledOut, List<ConflictCheck> checks, RoleHandle role, long since, Runnable locking) {}

    /** Adds checks that {@link #decide} may find unnecessary. */
    void addUnless(
            BooleanSupplier isRuledOut, List<ConflictCheck> checks, RoleHandle role, long since, Runnable locking) {
        undecided.add(new Undecided(isRuledOut, checks, role, since, locking));
        atRiskSince.merge(role, since, Math::min);
    }

    /**
     * Must follow all statements.
     *
     * @param mayRuleOut false if commits may be missing from the store
     */
    void decide(boolean mayRuleOut) {
        for (Undecided each : undecided) {
            if (!(mayRuleOut && each.isRuledOut.getAsBoolean())
                    && !add(each.checks, each.role, each.since, each.locking)) {
                each.locking.run();
            }
        }
        undecided.clear();
    }

    /** Returns false if there are too many. */
    boolean add(List<ConflictCheck> checks, RoleHandle role, long since, Runnable locking) {
        if (count + checks.size() > MAX_CHECKS) {
            return false;
        }
        count += checks.size();
        checks.forEach(check ->
                byCheck.computeIfAbsent(check, first -> new ArrayList<>()).add(locking));
        atRiskSince.merge(role, since, Math::min);
        return true;
    }

    List<ConflictCheck> checks() {
        return List.copyOf(byCheck.keySet());
    }

    boolean isEmpty() {
        return byCheck.isEmpty() && undecided.isEmpty();
    }

    /** Returns the timestamp from which the role's entries may yet be locked, or {@link Long#MAX_VALUE}. */
    long atRiskSince(RoleHandle role) {
        return atRiskSince.getOrDefault(role, Long.MAX_VALUE);
    }

    /** Returns locks that cover the given ones, and the failure of all checks. */
    Map<RoleHandle, RoleLock> addTo(Map<RoleHandle, RoleLock> locks) {
        Map<RoleHandle, RoleLock> all = new LinkedHashMap<>(locks);
        atRiskSince.forEach((role, since) -> {
            if (since != Long.MAX_VALUE) {
                all.merge(role, RoleLock.storedSince(since), RoleLock::union);
            }
        });
        return all;
    }

    /** Requests the locks of the failed checks, and forgets all. */
    void resolve(List<ConflictCheck> failed) {
        List<Runnable> needed = failed.stream()
                .flatMap(check -> byCheck.getOrDefault(check, List.of()).stream())
                .toList();
        clear();
        needed.forEach(Runnable::run);
    }

    void clear() {
        count = 0;
        byCheck.clear();
        undecided.clear();
        atRiskSince.clear();
    }
}
