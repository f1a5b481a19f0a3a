package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Readers;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.mapping.ViewCandidates;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.H2Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.PostgreSQLDialect;

/**
 * The names that this node has not found in the database, each of which may be a view of any table. Another node may know it already, and cache what it
 * reads. Thread-safe.
 */
public final class PossibleViews {
    /**
     * @param readOnly those that are likely to be views, because nothing updates them
     * @param unmapped those that only SQL fragments name
     */
    private record Unknown(Set<String> all, List<String> readOnly, List<String> unmapped) {}

    private final CacheMapping mapping;
    private final ViewCandidates candidates;
    private final boolean followsViews;
    private final Predicate<String> isInvisible;
    private volatile Unknown unknown;

    /** @param isInvisible whether a session has used a name although the catalog does not show it */
    PossibleViews(CacheMapping mapping, Dialect dialect, DatabaseSchema schema, Predicate<String> isInvisible) {
        this.mapping = mapping;
        this.isInvisible = isInvisible;
        candidates = mapping.viewCandidates();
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
                all,
                all.stream().filter(name -> !candidates.isWritable(name)).toList(),
                all.stream().filter(name -> !mapping.table(name).isPhysical()).toList());
    }

    /** Returns the unknown names in a query that are none of its query spaces, because nothing maps them. */
    List<String> unmappedIn(String sql) {
        List<String> names = unknown.unmapped;
        if (names.isEmpty() || names.stream().noneMatch(sql.toLowerCase(Locale.ROOT)::contains)) {
            return List.of();
        }
        return SqlNames.relations(sql).stream()
                .map(SqlNames::normalize)
                .filter(names::contains)
                .toList();
    }

    /** Returns what a write must invalidate if the catalog could not be asked for it. */
    public Readers readersOfAny(String written) {
        return readersOf(unknown.all.stream().filter(name -> !name.equals(written)));
    }

    /** Returns what a write must invalidate because a view may have been created since the catalog was asked. While there is none, that costs no hits. */
    public Readers readersOfMissing(String written) {
        Unknown names = unknown;
        return names.readOnly.isEmpty() || names.all.contains(written)
                ? Readers.NONE
                : readersOf(names.readOnly.stream());
    }

    private Readers readersOf(Stream<String> names) {
        return followsViews ? candidates.readersOf(names.filter(isInvisible.negate())) : Readers.NONE;
    }
}
