package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the source of triggers and routines, and finds the tables that each trigger evidently writes. Serves one reading. */
final class TriggerSources {
    private record Source(String name, String table, String code) {}

    private final List<Source> triggers = new ArrayList<>();
    private final Map<String, List<String>> routines = new HashMap<>();
    private final SqlSyntax syntax;

    TriggerSources(SqlSyntax syntax) {
        this.syntax = syntax;
    }

    /** @param source null if it is hidden */
    void addTrigger(String name, String table, @Nullable String source) {
        if (source != null) {
            triggers.add(new Source(name, SqlNames.normalize(table), source));
        }
    }

    /** @param source null if it is hidden */
    void addRoutine(String name, @Nullable String source) {
        if (source != null) {
            routines.computeIfAbsent(SqlNames.normalize(name), first -> new ArrayList<>())
                    .add(source);
        }
    }

    boolean hasTriggers() {
        return !triggers.isEmpty();
    }

    /** @param schemas those of the application's tables. An audit trail often has tables of the same names in another */
    Set<Trigger> examine(Set<String> schemas) {
        Set<String> own = schemas.stream().map(SqlNames::normalize).collect(Collectors.toSet());
        Map<String, RoutineBody> bodies = new HashMap<>();
        Function<String, RoutineBody> reader =
                source -> bodies.computeIfAbsent(source, first -> new RoutineBody(SqlText.of(source, syntax), own));
        Set<Trigger> found = new HashSet<>();
        for (Source each : triggers) {
            Set<TableChange> writes = writesOf(each.code, reader);
            writes.removeIf(write -> write.table().equals(each.table));
            if (!writes.isEmpty()) {
                found.add(new Trigger(each.name, each.table, writes));
            }
        }
        return found;
    }

    /** Includes those of the routines that it calls, directly or through others. */
    private Set<TableChange> writesOf(String source, Function<String, RoutineBody> reader) {
        Set<TableChange> writes = new HashSet<>();
        Set<String> called = new HashSet<>();
        Deque<String> sources = new ArrayDeque<>(List.of(source));
        while (!sources.isEmpty()) {
            RoutineBody body = reader.apply(sources.pop());
            writes.addAll(body.writes());
            for (String name : body.calls()) {
                if (called.add(name)) {
                    sources.addAll(routines.getOrDefault(name, List.of()));
                }
            }
        }
        return writes;
    }
}
