package io.concordcache.hibernate.guard;

import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.OwnRowWrites;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.KeyDomain;
import io.concordcache.hibernate.mapping.MappedTable;
import io.concordcache.hibernate.mapping.PlainTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Names the guards of one table. A writer covers a reader only if their layouts have the same {@link #signature}. Immutable. */
public final class GuardLayout {
    /** Each key costs a write two guards or more. */
    private static final int MAX_KEYS = 12;

    private final MappedTable table;
    private final Map<String, KeyDomain> keys;
    private final Set<String> references;
    private final @Nullable String version;
    private final Set<String> setByDatabase;
    private final long tableHash;
    private final long signature;
    private final Guard anyChange;

    private GuardLayout(MappedTable table, Map<String, KeyDomain> keys, PlainTable plain, Set<String> setByDatabase) {
        this.table = table;
        this.keys = Collections.unmodifiableMap(keys);
        references = plain.foreign();
        version = plain.version();
        this.setByDatabase = setByDatabase;
        Map<String, String> domains = new TreeMap<>();
        keys.forEach((column, domain) -> domains.put(column, domain.name()));
        tableHash = Guard.hash(table.name());
        signature = Guard.hash(id() + " " + version + domains + new TreeSet<>(table.columns()));
        anyChange = Guard.anyChangeOf(table.name());
    }

    /**
     * Returns null if the table's writes must lock its query space.
     *
     * @param earlier the layout whose keys it must have, or null
     */
    static @Nullable GuardLayout of(
            String name, CacheMapping mapping, DatabaseSchema schema, @Nullable GuardLayout earlier) {
        PlainTable plain = mapping.plainTable(name);
        MappedTable table = mapping.table(name);
        DatabaseSchema.Traits traits = schema.traits().get(name);
        if (plain == null
                || traits == null
                || table.sqlName() == null
                || table.rowKey().size() != 1) {
            return null;
        }
        Set<String> setByDatabase = OwnRowWrites.setByDatabase(schema, mapping, name);
        if (setByDatabase == null) {
            return null;
        }
        Map<String, KeyDomain> keys = new LinkedHashMap<>();
        for (String column : earlier != null ? earlier.keys.keySet() : candidates(table, plain, traits)) {
            if (keys.size() < MAX_KEYS
                    && !setByDatabase.contains(column)
                    && !column.equals(plain.version())
                    && domainOf(table, column, schema) instanceof KeyDomain domain) {
                keys.putIfAbsent(column, domain);
            }
        }
        Set<String> alwaysChanged = new TreeSet<>(setByDatabase);
        alwaysChanged.addAll(plain.aggregates());
        GuardLayout layout = new GuardLayout(table, keys, plain, Set.copyOf(alwaysChanged));
        return keys.containsKey(layout.id()) && (earlier == null || earlier.signature == layout.signature)
                ? layout
                : null;
    }

    /** The most selective come first. */
    private static Collection<String> candidates(MappedTable table, PlainTable plain, DatabaseSchema.Traits traits) {
        List<String> columns = new ArrayList<>(table.rowKey());
        columns.addAll(plain.unique());
        columns.addAll(plain.foreign());
        traits.foreignKeys().stream()
                .map(DatabaseSchema.KeyColumn::column)
                .sorted()
                .forEach(columns::add);
        traits.indexed().stream()
                .filter(prefix -> prefix.size() == 1)
                .flatMap(Set::stream)
                .sorted()
                .forEach(columns::add);
        return columns;
    }

    /** A writer does not see what the application's own type binds. */
    private static @Nullable KeyDomain domainOf(MappedTable table, String column, DatabaseSchema schema) {
        MappedTable.TypedColumn typed = table.typed(column);
        String qualified = table.name() + "." + column;
        return typed == null || ApplicationCode.reads(typed.type()) || !table.storesAsBound(List.of(column))
                ? null
                : KeyDomain.of(
                        typed,
                        schema.columns().get(qualified),
                        schema.defaulted().contains(qualified));
    }

    public MappedTable table() {
        return table;
    }

    public String id() {
        return table.rowKey().getFirst();
    }

    /** Returns the key columns, the most selective first. */
    public Map<String, KeyDomain> keys() {
        return keys;
    }

    /** Returns the column of the version, which has no guards of its own, or null. */
    public @Nullable String version() {
        return version;
    }

    /** Returns whether the column holds the key of another entity. */
    boolean isReference(String column) {
        return references.contains(column);
    }

    /** Returns the columns that count as changed by each update, including those of aggregates, which a planned write does not name. */
    public Set<String> setByDatabase() {
        return setByDatabase;
    }

    public long signature() {
        return signature;
    }

    /** Returns a guard of the table's scope. */
    public Guard ofTable(String change) {
        return change.equals(Guard.ANY) ? anyChange : guard(null, false, 0, change);
    }

    /** Returns a guard of the rows whose key column has a value with this token. A null token stands for the wildcard. */
    public Guard ofKey(String column, @Nullable String token, String change) {
        return guard(column, token == null, scopeOf(column, token), change);
    }

    /** Adds what {@link #ofKey} returns for each of several changes. */
    void addOfKey(String column, String token, List<String> changes, List<Guard> guards) {
        long scope = scopeOf(column, token);
        for (int i = 0; i < changes.size(); i++) {
            guards.add(guard(column, false, scope, changes.get(i)));
        }
    }

    private static long scopeOf(String column, @Nullable String token) {
        return Guard.mix(column.hashCode(), token == null ? 0 : Guard.hash(token));
    }

    private Guard guard(@Nullable String column, boolean isWildcard, long scope, String change) {
        long hash = Guard.mix(Guard.mix(signature, scope), change.hashCode());
        return new Guard(table.name(), column, isWildcard, change, Guard.keyOf(tableHash, hash));
    }

    /** Returns the guards of which each write of one row locks one. An identifier without a token has only that of the table. */
    public List<Guard> ofRow(@Nullable Object id) {
        String token = id != null && keys.get(id()) instanceof KeyDomain domain ? domain.token(id) : null;
        return token == null
                ? List.of(anyChange)
                : List.of(ofKey(id(), token, Guard.ANY), ofKey(id(), null, Guard.ANY));
    }
}
