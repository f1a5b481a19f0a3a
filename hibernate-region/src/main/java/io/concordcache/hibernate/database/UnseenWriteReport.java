package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.CascadeGraph;
import io.concordcache.hibernate.mapping.Dependency;
import io.concordcache.hibernate.mapping.DependencyGraph;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.TableChange;
import io.concordcache.hibernate.mapping.ViewGraph;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of each view and trigger through which a write changes cached data without invalidating it. Any table may be read by a cached query, so
 * one that no cached role reads is reported when a result is first cached. Thread-safe.
 */
public final class UnseenWriteReport {
    private static final Logger LOG = LoggerFactory.getLogger(UnseenWriteReport.class);

    /**
     * A warning that waits for a cached query.
     *
     * @param subject is reported only once
     * @param invalidated the query spaces that the write does invalidate
     */
    private record Pending(Object subject, String message, Set<String> invalidated) {}

    /** A trigger's write, which begins with one of the application's to the origin. */
    private record TriggerWrite(String origin, Trigger trigger, TableChange change) {
        Object subject() {
            return List.of(trigger.name(), trigger.table(), change.table());
        }
    }

    private final CacheMapping mapping;
    private final Set<String> watched;
    private final List<String> excluded;
    private final Set<Object> reported = ConcurrentHashMap.newKeySet();

    /** By normalized query space. */
    private volatile Map<String, List<Pending>> pending = Map.of();

    /** @param watched the tables whose changes by plain SQL, and so by triggers, are recorded */
    public UnseenWriteReport(CacheMapping mapping, RegionSettings settings, Set<String> watched) {
        this.mapping = mapping;
        this.watched = watched;
        excluded = settings.queryExcludedTables();
    }

    void update(DatabaseSchema schema, ViewGraph views) {
        Map<String, List<Pending>> waiting = new HashMap<>();
        checkViews(views, waiting);
        if (!schema.triggers().isEmpty()) {
            CascadeGraph cascades = views.graph().cascades(schema.cascades());
            Map<String, List<Trigger>> triggers =
                    schema.triggers().stream().collect(Collectors.groupingBy(Trigger::table));
            for (String origin : writtenTables(schema, views)) {
                for (TriggerWrite write : writesAfter(origin, triggers)) {
                    if (!views.tablesBehind(origin).contains(write.change.table())) {
                        cascades.closureOf(write.change)
                                .forEach(effect -> check(write, effect, views.graph(), waiting));
                    }
                }
            }
        }
        pending = waiting;
    }

    private void checkViews(ViewGraph views, Map<String, List<Pending>> waiting) {
        Set<String> added = new TreeSet<>();
        views.incomplete().forEach((view, readers) -> {
            if (readers.roles().isEmpty()) {
                defer(readers.spaces().stream(), new Pending(view, viewMessage(Set.of(view)), Set.of()), waiting);
            } else if (reported.add(view)) {
                added.add(view);
            }
        });
        if (!added.isEmpty()) {
            LOG.warn(viewMessage(added));
        }
    }

    private static String viewMessage(Set<String> views) {
        return "What is cached from the views " + views
                + " can become stale, because the database does not name all tables that they read."
                + " Name those in @Synchronize on each entity that reads such a view."
                + " On MySQL and MariaDB, granting SHOW VIEW suffices, unless the view calls a function";
    }

    private Set<String> writtenTables(DatabaseSchema schema, ViewGraph views) {
        Set<String> tables = new TreeSet<>();
        for (String table : mapping.graph().tables()) {
            tables.add(table);
            if (mapping.viewCandidates().isWritable(table)) {
                tables.addAll(views.tablesBehind(table));
            }
        }
        schema.cascades().forEach(rule -> tables.add(rule.effect().table()));
        return tables;
    }

    /** Also follows the triggers that other triggers fire. */
    private static List<TriggerWrite> writesAfter(String origin, Map<String, List<Trigger>> triggers) {
        List<TriggerWrite> writes = new ArrayList<>();
        Set<String> reached = new HashSet<>(Set.of(origin));
        Deque<String> next = new ArrayDeque<>(reached);
        while (!next.isEmpty()) {
            for (Trigger trigger : triggers.getOrDefault(next.pop(), List.of())) {
                for (TableChange change : trigger.writes()) {
                    writes.add(new TriggerWrite(origin, trigger, change));
                    if (reached.add(change.table())) {
                        next.add(change.table());
                    }
                }
            }
        }
        return writes;
    }

    private void check(
            TriggerWrite write, TableChange effect, DependencyGraph graph, Map<String, List<Pending>> waiting) {
        if (watched.contains(effect.table()) || effect.table().equals(write.origin)) {
            return;
        }
        Set<Role> cleared = graph.dependenciesOn(write.origin).stream()
                .filter(Dependency::isOnWholeTable)
                .map(Dependency::role)
                .collect(Collectors.toSet());
        Set<String> stale = graph.dependenciesOn(effect.table()).stream()
                .filter(each -> each.isAffectedBy(effect) && !cleared.contains(each.role()))
                .map(each -> each.role().label())
                .collect(Collectors.toCollection(TreeSet::new));
        if (stale.isEmpty()) {
            defer(
                    Stream.concat(Stream.of(effect.table()), graph.querySpacesOf(effect.table()).stream()),
                    new Pending(
                            write.subject(),
                            triggerMessage(write, "the cached queries on " + effect.table()),
                            graph.querySpacesOf(write.origin)),
                    waiting);
        } else if (reported.add(write.subject())) {
            LOG.warn(triggerMessage(write, "the cached entries of " + String.join(", ", stale)));
        }
    }

    private static String triggerMessage(TriggerWrite write, String stale) {
        return "The trigger " + write.trigger.name() + " on " + write.trigger.table() + " writes "
                + write.change.table()
                + ", which the second-level cache does not see, so " + stale + " can become stale. Add @Synchronize(\""
                + write.origin + "\") to their entity or collection, or do not cache them. On PostgreSQL, "
                + RegionSettings.SQL_CHANGES_NAME + " can watch the table instead";
    }

    private static void defer(Stream<String> spaces, Pending warning, Map<String, List<Pending>> waiting) {
        spaces.map(SqlNames::normalize)
                .distinct()
                .forEach(space -> waiting.computeIfAbsent(space, first -> new ArrayList<>())
                        .add(warning));
    }

    /** Reports what can make the result of a query on these spaces stale. */
    public void onCachedQuery(Set<String> spaces) {
        Map<String, List<Pending>> waiting = pending;
        if (waiting.isEmpty()) {
            return;
        }
        for (String space : spaces) {
            for (Pending each : waiting.getOrDefault(SqlNames.normalize(space), List.of())) {
                if (Collections.disjoint(spaces, each.invalidated)
                        && spaces.stream().map(SqlNames::normalize).noneMatch(excluded::contains)
                        && reported.add(each.subject)) {
                    LOG.warn(each.message);
                }
            }
        }
    }
}
