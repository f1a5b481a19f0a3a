package io.concordcache.hibernate.guard;

import io.concordcache.hibernate.compat.query.ParameterRecorder;
import io.concordcache.hibernate.mapping.KeyDomain;
import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.hibernate.sql.SelectText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds the guards that the results of one SQL text need. Thread-safe. */
public final class QueryScopes {
    /** A query that reads more columns of a table depends on any change in its scope. */
    private static final int MAX_COLUMNS = 4;

    /** A longer list selects no scopes. */
    private static final int MAX_VALUES = 64;

    /** The scopes of a longer list are not told apart by column. */
    private static final int MAX_VALUES_BY_COLUMN = 4;

    private static final List<String> ANY = List.of(Guard.ANY);

    /** A key column that the query restricts, with the changes that matter in its scopes. */
    private record Key(
            String column, KeyDomain domain, SelectText.Bound bound, List<String> changes, List<Guard> wildcards) {}

    /** @param keys the most selective first */
    private record Source(GuardLayout layout, List<Key> keys, List<Guard> ofTable) {}

    /** The guards of the spaces that the text does not show. */
    private record OfSpaces(Set<String> spaces, List<Guard> guards) {}

    private final List<Source> sources = new ArrayList<>();
    private final Set<String> tables = new HashSet<>();

    /** The executions of a text nearly always have the same spaces. */
    private volatile OfSpaces last = new OfSpaces(Set.of(), List.of());

    QueryScopes(SelectText text, Map<String, GuardLayout> layouts) {
        for (SelectText.Source source : text.sources()) {
            if (layouts.get(source.table()) instanceof GuardLayout layout) {
                tables.add(source.table());
                sources.add(new Source(
                        layout,
                        keysOf(source, layout),
                        changesOf(source, layout, null).stream()
                                .map(layout::ofTable)
                                .toList()));
            }
        }
    }

    private static List<Key> keysOf(SelectText.Source source, GuardLayout layout) {
        List<Key> keys = new ArrayList<>();
        layout.keys().forEach((column, domain) -> {
            if (source.bounds().get(column) instanceof SelectText.Bound bound
                    && bound.values().size() <= MAX_VALUES) {
                List<String> changes =
                        column.equals(layout.id()) || bound.values().size() > MAX_VALUES_BY_COLUMN
                                ? ANY
                                : changesOf(source, layout, column);
                keys.add(new Key(
                        column,
                        domain,
                        bound,
                        changes,
                        changes.stream()
                                .map(change -> layout.ofKey(column, null, change))
                                .toList()));
            }
        });
        return keys;
    }

    /** A change of the scope's own key column moves the row, and so counts among {@link Guard#ROWS}. */
    private static List<String> changesOf(SelectText.Source source, GuardLayout layout, @Nullable String key) {
        Set<String> read = new TreeSet<>(source.selected());
        read.addAll(source.evaluated());
        read.removeIf(column -> column.equals(key) || column.equals(layout.id()));
        if (read.size() > MAX_COLUMNS
                || read.stream()
                        .anyMatch(column -> column.equals(layout.version())
                                || !layout.table().columns().contains(column))) {
            return ANY;
        }
        read.add(Guard.ROWS);
        return List.copyOf(read);
    }

    /** Returns the guards of one execution, which may repeat. */
    public List<Guard> guardsOf(Set<String> spaces, List<ParameterRecorder.Call> parameters) {
        List<Guard> guards = new ArrayList<>();
        for (Source source : sources) {
            if (!addScopes(source, parameters, guards)) {
                guards.addAll(source.ofTable);
            }
        }
        OfSpaces known = last;
        if (!known.spaces.equals(spaces)) {
            known = new OfSpaces(Set.copyOf(spaces), guardsBesideText(spaces));
            last = known;
        }
        guards.addAll(known.guards);
        return guards;
    }

    private List<Guard> guardsBesideText(Set<String> spaces) {
        List<Guard> guards = new ArrayList<>();
        for (String space : spaces) {
            String table = SqlNames.normalize(space);
            if (!tables.contains(table) && !table.startsWith("#")) { // such a space stands for no table
                guards.add(Guard.anyChangeOf(table));
            }
        }
        return guards;
    }

    /** Returns false if no key selects scopes. */
    private static boolean addScopes(Source source, List<ParameterRecorder.Call> parameters, List<Guard> guards) {
        for (Key key : source.keys) {
            List<String> tokens = tokensOf(key, parameters);
            if (tokens != null) {
                for (String token : tokens) {
                    source.layout.addOfKey(key.column, token, key.changes, guards);
                }
                guards.addAll(key.wildcards);
                return true;
            }
        }
        return false;
    }

    /** Returns null if a value has no token. An equality of text does not carry over a join, whose columns may have different collations. */
    private static @Nullable List<String> tokensOf(Key key, List<ParameterRecorder.Call> parameters) {
        List<String> tokens = new ArrayList<>(key.bound.values().size());
        for (Object each : key.bound.values()) {
            Object value = each instanceof SelectText.Parameter parameter ? valueOf(parameter, parameters) : each;
            String token =
                    value == null || (key.bound.isJoined() && !(value instanceof Number || value instanceof UUID))
                            ? null
                            : key.domain.token(value);
            if (token == null) {
                return null;
            }
            tokens.add(token);
        }
        return tokens;
    }

    /** Returns null for a null, and unless each binder has made one call. */
    private static @Nullable Object valueOf(SelectText.Parameter parameter, List<ParameterRecorder.Call> calls) {
        ParameterRecorder.Call call = parameter.index() <= calls.size() ? calls.get(parameter.index() - 1) : null;
        return call != null
                        && call.arguments()[0] instanceof Integer index
                        && index == parameter.index()
                        && !call.setter().equals("setNull")
                ? call.arguments()[1]
                : null;
    }
}
