package io.concordcache.hibernate.guard;

import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.WriteCatalog;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SelectReader;
import io.concordcache.hibernate.sql.SelectText;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.TextCache;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The layouts of a session factory's tables in one schema, and the scopes of its queries. A table keeps the keys of its first layout, because other instances
 * rely on their declaration. It has no layout while the schema does not allow them. Thread-safe.
 */
public final class GuardLayouts {
    /** The bytes of an analysis for each character of its text. */
    private static final int TEXT_FACTOR = 8;

    private final DatabaseSchema schema;
    private final SqlSyntax syntax;
    private final Set<String> restricted;
    private final Map<String, GuardLayout> first = new HashMap<>();
    private final Map<String, GuardLayout> current = new HashMap<>();
    private final TextCache<QueryScopes> queries = new TextCache<>(_ -> TEXT_FACTOR);
    private final TextCache<RowScopes> byRows = new TextCache<>(_ -> TEXT_FACTOR);

    /** @param earlier those of the previous schema, or null */
    public GuardLayouts(
            CacheMapping mapping,
            DatabaseSchema schema,
            SqlSyntax syntax,
            Predicate<String> isExcluded,
            @Nullable GuardLayouts earlier) {
        this.schema = schema;
        this.syntax = syntax;
        restricted = schema.restricted().stream().map(SqlNames::normalize).collect(Collectors.toSet());
        if (earlier != null) {
            first.putAll(earlier.first);
        }
        for (String table : mapping.graph().tables()) {
            if (!isExcluded.test(table)
                    && isBaseTable(table)
                    && GuardLayout.of(table, mapping, schema, first.get(table)) instanceof GuardLayout layout) {
                first.putIfAbsent(table, layout);
                current.put(table, layout);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // a schema is replaced when it changes
    public boolean isFor(DatabaseSchema other) {
        return schema == other;
    }

    /** Returns null if the table has none. */
    public @Nullable GuardLayout of(String table) {
        return current.get(table);
    }

    /** Returns the first layout of each table that has ever had one. */
    public Map<String, GuardLayout> declared() {
        return first;
    }

    /** Parses a text only when it is new. */
    public QueryScopes ofQuery(String sql) {
        QueryScopes scopes = queries.get(sql);
        if (scopes == null) {
            scopes = new QueryScopes(read(sql), current);
            queries.put(sql, scopes);
        }
        return scopes;
    }

    /** Returns null until {@link #keepRowsOf} has been called for the text. */
    public @Nullable RowScopes ofRows(String sql) {
        return byRows.get(sql);
    }

    /** Notes that the results of a text are worth the guards of their rows. */
    public void keepRowsOf(String sql) {
        if (byRows.get(sql) == null) {
            byRows.put(sql, new RowScopes(read(sql), current));
        }
    }

    private SelectText read(String sql) {
        SelectText text = SelectReader.read(sql, syntax);
        return text.sources().stream().allMatch(source -> isBaseTable(source.table())) ? text : SelectText.OPAQUE;
    }

    /** A view, a policy or a partition reads rows under another name. */
    private boolean isBaseTable(String name) {
        return schema.writes() instanceof WriteCatalog catalog
                && catalog.relation("", name) instanceof WriteCatalog.Relation relation
                && relation.sources().isEmpty()
                && relation.functions().isEmpty()
                && relation.relatives().isEmpty()
                && !relation.traits().contains(WriteCatalog.Trait.INCOMPLETE)
                && !restricted.contains(name);
    }
}
