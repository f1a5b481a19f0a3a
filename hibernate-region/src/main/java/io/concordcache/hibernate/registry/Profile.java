package io.concordcache.hibernate.registry;

import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.hibernate.mapping.TableChange;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The writes that outdate the entries of an application version. Immutable.
 *
 * @param interests the columns that matter to each
 */
record Profile(Map<Interest, Set<String>> interests) {
    static final Profile EMPTY = new Profile(Map.of());
    static final String ANY_COLUMN = "*";

    /**
     * States that one kind of write to a table outdates a target.
     *
     * @param rule how the write leads to keys. Versions with equal rules invalidate each other's entries without help
     */
    record Interest(String table, MutationType type, Target target, String rule) {}

    Profile {
        interests = Map.copyOf(interests);
    }

    boolean isEmpty() {
        return interests.isEmpty();
    }

    Profile plus(Profile other) {
        Map<Interest, Set<String>> all = new HashMap<>(interests);
        other.interests.forEach((interest, columns) -> all.merge(interest, columns, Profile::union));
        return new Profile(all);
    }

    static Set<String> union(Set<String> some, Set<String> more) {
        Set<String> all = new HashSet<>(some);
        all.addAll(more);
        return all.contains(ANY_COLUMN) ? Set.of(ANY_COLUMN) : Set.copyOf(all);
    }

    /** Returns the part that an instance with the other profile does not invalidate by itself. */
    Profile minus(Profile other) {
        Map<Interest, Set<String>> rest = new HashMap<>();
        interests.forEach((interest, columns) -> {
            Set<String> covered = other.interests.getOrDefault(interest, Set.of());
            if (!covered.contains(ANY_COLUMN) && !covered.containsAll(columns)) {
                rest.put(
                        interest,
                        columns.stream()
                                .filter(column -> !covered.contains(column))
                                .collect(Collectors.toUnmodifiableSet()));
            }
        });
        return new Profile(rest);
    }

    Map<String, Profile> byTable() {
        return interests.entrySet().stream()
                .collect(Collectors.groupingBy(
                        each -> each.getKey().table,
                        Collectors.collectingAndThen(
                                Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue), Profile::new)));
    }

    Set<Target> targets() {
        return interests.keySet().stream().map(Interest::target).collect(Collectors.toUnmodifiableSet());
    }

    Set<Target> targetsOf(TableChange change) {
        Set<String> written = change.columns();
        return interests.entrySet().stream()
                .filter(each -> each.getKey().table.equals(change.table()) && each.getKey().type == change.type())
                .filter(each -> written == null
                        || each.getValue().contains(ANY_COLUMN)
                        || !Collections.disjoint(each.getValue(), written))
                .map(each -> each.getKey().target)
                .collect(Collectors.toUnmodifiableSet());
    }
}
