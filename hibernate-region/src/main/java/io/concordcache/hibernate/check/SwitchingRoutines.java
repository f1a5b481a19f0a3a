package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.ConnectionDefaults;
import io.concordcache.hibernate.database.DatabaseSchema;
import io.concordcache.hibernate.database.WriteCatalog;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import io.concordcache.hibernate.sql.TextCache;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The routines of one schema that {@linkplain SwitchStatements switch} their connection, directly or through other routines. Thread-safe. */
final class SwitchingRoutines {
    private final DatabaseSchema schema;
    private final Set<String> names = new HashSet<>();
    private final TextCache<Boolean> statements = new TextCache<>(_ -> 1);

    SwitchingRoutines(DatabaseSchema schema, ConnectionDefaults defaults) {
        this.schema = schema;
        Map<String, String> others = new HashMap<>();
        if (schema.writes() instanceof WriteCatalog catalog) {
            others.putAll(catalog.reads().sources());
        }
        others.forEach((name, source) -> {
            if (SwitchStatements.switchesInRoutine(source, defaults)) {
                names.add(name);
            }
        });
        while (others.keySet().removeAll(names)) {
            names.addAll(others.entrySet().stream()
                    .filter(each -> callsOne(each.getValue()))
                    .map(Map.Entry::getKey)
                    .toList());
        }
    }

    @SuppressWarnings("ReferenceEquality") // a schema is replaced when it changes
    boolean areOf(DatabaseSchema current) {
        return schema == current;
    }

    boolean areCalledBy(String sql) {
        if (names.isEmpty()) {
            return false;
        }
        Boolean calls = statements.get(sql);
        if (calls == null) {
            calls = callsOne(sql);
            statements.put(sql, calls);
        }
        return calls;
    }

    /** Also searches the strings, because a routine may run one. */
    private boolean callsOne(String sql) {
        SqlTokens code = SqlText.guess(sql);
        for (int i = 0; i < code.size(); i++) {
            boolean isCall = code.is(i + 1, '(') || code.is(i - 1, "call");
            if (isCall && code.isName(i) && names.contains(SqlText.normalize(code.text(i)))) {
                return true;
            }
        }
        return false;
    }
}
