package io.concordcache.hibernate.mapping;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cascades of one schema. Immutable. */
public final class CascadeGraph {
    private final Map<String, List<Cascade>> byTable;

    CascadeGraph(Stream<Cascade> rules) {
        byTable = rules.collect(Collectors.groupingBy(rule -> rule.cause().table()));
    }

    public List<Cascade> from(String table) {
        return byTable.getOrDefault(table, List.of());
    }

    public List<Cascade> causedBy(TableChange change) {
        return from(change.table()).stream()
                .filter(rule -> rule.isCausedBy(change))
                .toList();
    }

    /** Returns a change and its transitive effects. */
    public Set<TableChange> closureOf(TableChange change) {
        Set<TableChange> found = new LinkedHashSet<>();
        Deque<TableChange> pending = new ArrayDeque<>(List.of(change));
        while (!pending.isEmpty()) {
            TableChange next = pending.pop();
            if (found.add(next)) {
                causedBy(next).forEach(rule -> pending.add(rule.effect()));
            }
        }
        return found;
    }
}
