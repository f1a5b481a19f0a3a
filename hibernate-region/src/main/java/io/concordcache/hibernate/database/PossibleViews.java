package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Readers;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.SqlSources;
import io.concordcache.hibernate.mapping.ViewCandidates;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names that this node has not found in the database, each of which may be a view of any table. Another node may know it already, and cache what it
 * reads. Thread-safe.
 */
public final class PossibleViews {
    private static final Logger LOG = LoggerFactory.getLogger(PossibleViews.class);

    /** @param readOnly those that are likely to be views, because nothing updates them */
    private record Unknown(Set<String> all, List<String> readOnly) {}

    private final ViewCandidates candidates;
    private final boolean followsViews;
    private final SqlSyntax syntax;

    /** The names that a select has read although the catalog does not show them. */
    private final Set<String> invisible = ConcurrentHashMap.newKeySet();

    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private volatile Unknown unknown;

    PossibleViews(CacheMapping mapping, Dialect dialect, DatabaseSchema schema) {
        candidates = mapping.viewCandidates();
        syntax = SqlSyntax.of(dialect);
        followsViews =
                dialect instanceof PostgreSQLDialect || dialect instanceof MySQLDialect || dialect instanceof H2Dialect;
        unknown = unknownIn(schema);
    }

    void update(DatabaseSchema schema) {
        unknown = unknownIn(schema);
    }

    private Unknown unknownIn(DatabaseSchema schema) {
        Set<String> all = schema.unknownTables();
        return new Unknown(
                all, all.stream().filter(name -> !candidates.isWritable(name)).toList());
    }

    private static Set<String> relationsOf(SqlTokens query) {
        return SqlSources.relations(query).stream()
                .map(name -> SqlNames.normalize(name.joined()))
                .collect(Collectors.toSet());
    }

    /** Returns the unknown names that a query certainly selects from, except those known to be invisible. */
    List<String> missingIn(String sql, @Nullable Set<String> spaces) {
        Set<String> all = unknown.all;
        if (all.isEmpty()) {
            return List.of();
        }
        Stream<String> mapped = followsViews && spaces != null ? spaces.stream() : Stream.empty();
        List<String> names = mapped.map(SqlNames::normalize)
                .filter(all::contains)
                .distinct()
                .filter(name -> !invisible.contains(name))
                .toList();
        if (names.isEmpty()) {
            return names;
        }
        Set<String> selected = SqlText.of(sql, syntax).agreed(PossibleViews::relationsOf, Set.of());
        return names.stream().filter(selected::contains).toList();
    }

    void markInvisible(String name) {
        invisible.add(name);
    }

    void forgetInvisible() {
        invisible.clear();
    }

    /** Returns what a write must invalidate if the catalog could not be asked for it. */
    public Readers readersOfAny(String written) {
        return readersOf(unknown.all.stream().filter(name -> !name.equals(written)));
    }

    /** Returns what a write must invalidate because a view may have been created since the catalog was asked. While there is none, that costs no hits. */
    public Readers readersOfMissing(String written) {
        Unknown names = unknown;
        if (names.readOnly.isEmpty() || names.all.contains(written)) {
            return Readers.NONE;
        }
        for (String name : names.readOnly) {
            if (!reported.contains(name) && !readersOf(Stream.of(name)).isEmpty() && reported.add(name)) {
                LOG.warn(
                        "Each write clears what is cached from {}, because the second-level cache has not found that name in the database, and it may be a view of any table."
                                + " Create the table or view, remove it from the mapping, or name its tables in @Synchronize. See docs/databases.md",
                        name);
            }
        }
        return readersOf(names.readOnly.stream());
    }

    private Readers readersOf(Stream<String> names) {
        return followsViews ? candidates.readersOf(names.filter(name -> !invisible.contains(name))) : Readers.NONE;
    }
}
