package io.concordcache.hibernate.database;

import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.ViewGraph;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of each view through which a write changes cached data without invalidating it. Any table may be read by a cached query, so
 * one that no cached role reads is reported when a result is first cached. Thread-safe.
 */
public final class UnseenWriteReport {
    private static final Logger LOG = LoggerFactory.getLogger(UnseenWriteReport.class);

    /**
     * A warning that waits for a cached query.
     *
     * @param subject is reported only once
     */
    private record Pending(Object subject, String message) {}

    private final List<String> excluded;
    private final Set<Object> reported = ConcurrentHashMap.newKeySet();

    /** By normalized query space. */
    private volatile Map<String, List<Pending>> pending = Map.of();

    public UnseenWriteReport(RegionSettings settings) {
        excluded = settings.queryExcludedTables();
    }

    void update(ViewGraph views) {
        Map<String, List<Pending>> waiting = new HashMap<>();
        checkViews(views, waiting);
        pending = waiting;
    }

    private void checkViews(ViewGraph views, Map<String, List<Pending>> waiting) {
        Set<String> added = new TreeSet<>();
        views.incomplete().forEach((view, readers) -> {
            if (readers.roles().isEmpty()) {
                defer(readers.spaces().stream(), new Pending(view, viewMessage(Set.of(view))), waiting);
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
                if (spaces.stream().map(SqlNames::normalize).noneMatch(excluded::contains)
                        && reported.add(each.subject)) {
                    LOG.warn(each.message);
                }
            }
        }
    }
}
