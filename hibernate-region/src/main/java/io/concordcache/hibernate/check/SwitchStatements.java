package io.concordcache.hibernate.check;

import io.concordcache.hibernate.database.ConnectionDefaults;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the statements that switch a connection to another database, schema, search path, role or time zone. */
final class SwitchStatements {
    private static final List<String> FIRST_WORDS = List.of("set", "use", "alter");

    private static final int MAX_REMEMBERED_LENGTH = 4_096;

    /** Texts that cannot switch, by their hash codes. A race only repeats a scan. */
    private static final @Nullable String[] HARMLESS = new String[256];

    private static final List<String> MODIFIERS = List.of("session", "local", "current", "time");
    private static final List<String> PATHS = List.of("search_path", "schema_search_path");
    private static final List<String> SCHEMAS = List.of("schema", "current_schema");
    private static final List<String> ROLES = List.of("role", "authorization", "session_authorization");
    private static final List<String> RESETS = List.of("default", "none", "local");
    private static final List<String> ZONES = List.of("zone", "timezone", "time_zone");

    /** The word {@code set} after one of these begins a clause, and not a statement. */
    private static final List<String> WITH_SET_CLAUSE = List.of("update", "alter");

    /** Enough for a setting with several values. A longer one counts as another value. */
    private static final int MAX_SWITCH_TOKENS = 32;

    private SwitchStatements() {}

    /** Rules out ordinary statements without reading them. */
    static boolean maySwitch(String sql) {
        int slot = Math.floorMod(sql.hashCode(), HARMLESS.length);
        if (sql.equals(HARMLESS[slot])) {
            return false;
        }
        boolean maySwitch = scan(sql);
        if (!maySwitch && sql.length() <= MAX_REMEMBERED_LENGTH) {
            HARMLESS[slot] = sql;
        }
        return maySwitch;
    }

    private static boolean scan(String sql) {
        int at = 0;
        while (at < sql.length() && !Character.isLetter(sql.charAt(at))) {
            if (sql.startsWith("/*", at) && sql.indexOf("*/", at) > 0 && isPlainComment(sql, at)) {
                at = sql.indexOf("*/", at) + 2;
            } else if (Character.isWhitespace(sql.charAt(at)) || sql.charAt(at) == '(') {
                at++;
            } else {
                return true;
            }
        }
        for (String word : FIRST_WORDS) {
            if (sql.regionMatches(true, at, word, 0, word.length())) {
                return true;
            }
        }
        return sql.indexOf(';') >= 0 || sql.contains("_config") || sql.contains("_CONFIG");
    }

    /** Returns false for a comment that is executable, or may be nested. */
    private static boolean isPlainComment(String sql, int at) {
        int next = sql.indexOf("/*", at + 2);
        return !sql.startsWith("/*!", at) && !sql.startsWith("/*M!", at) && (next < 0 || next > sql.indexOf("*/", at));
    }

    /**
     * Returns whether a statement or script switches. A value that cannot be read counts as another one.
     *
     * @param parameters returns the value at a position that counts from 1, or null if it is unknown
     */
    static boolean switches(
            String sql, SqlSyntax syntax, IntFunction<@Nullable Object> parameters, ConnectionDefaults defaults) {
        SqlText text = SqlText.of(sql, syntax);
        return (text.isReadable() ? text.readings() : List.of(SqlText.guess(sql)))
                .stream()
                        .anyMatch(script -> callsSetConfig(script, parameters, defaults)
                                || script.statements().stream().anyMatch(each -> switches(each, defaults)));
    }

    /** Returns whether the source of a routine may switch, also by dynamic SQL. */
    static boolean switchesInRoutine(String source, ConnectionDefaults defaults) {
        for (SqlTokens code : SqlText.guess(source).statements()) {
            boolean hasSetClause = false;
            for (int i = 0; i < code.size(); i++) {
                hasSetClause |= code.isAny(i, WITH_SET_CLAUSE);
                SqlTokens start = code.slice(i, i + MAX_SWITCH_TOKENS);
                if (code.is(i, "set") && !hasSetClause && switches(start, defaults)) {
                    return true;
                }
                int setting = start.is(2, '\'') ? 3 : 2;
                if (code.isName(i)
                        && code.name(i).equalsIgnoreCase("set_config")
                        && start.isName(setting)
                        && isOther(start.name(setting), List.of("?"), defaults)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean switches(SqlTokens statement, ConnectionDefaults defaults) {
        if (statement.is(0, "use")) {
            return statement.size() > 1 && defaults.isOtherDatabase(valueOf(statement, 1));
        }
        int at = statement.is(0, "alter") && statement.is(1, "session") ? 2 : 0;
        if (!statement.is(at++, "set")) {
            return false;
        }
        while (statement.isAny(at, MODIFIERS)) {
            at++;
        }
        if (!statement.isName(at)) {
            return false;
        }
        String setting = statement.name(at++);
        if (statement.is(at, "to") || statement.is(at, '=')) {
            at++;
        }
        List<String> values = statement.slice(at, statement.size()).split(',').stream()
                .map(value -> value.size() == 1 ? valueOf(value, 0) : value.joined())
                .toList();
        return isOther(setting, values, defaults);
    }

    private static boolean callsSetConfig(
            SqlTokens script, IntFunction<@Nullable Object> parameters, ConnectionDefaults defaults) {
        for (int i = 0; i < script.size(); i++) {
            if (script.isName(i) && script.name(i).equalsIgnoreCase("set_config") && script.is(i + 1, '(')) {
                String setting = argumentAt(script, i + 2, parameters);
                String value = argumentAt(script, i + 4, parameters);
                List<String> values = Stream.of((value == null ? "?" : value).split(",", -1))
                        .map(each -> each.strip().replace("\"", ""))
                        .toList();
                if (setting == null || isOther(setting, values, defaults)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns null unless the argument is a single string or parameter. */
    private static @Nullable String argumentAt(SqlTokens script, int index, IntFunction<@Nullable Object> parameters) {
        if (!script.is(index + 1, ',')) {
            return null;
        }
        if (script.is(index, '?')) {
            long position = IntStream.rangeClosed(0, index)
                    .filter(i -> script.is(i, '?'))
                    .count();
            return parameters.apply((int) position) instanceof String value ? value : null;
        }
        return script.is(index, SqlTokens.Kind.STRING) ? script.content(index) : null;
    }

    private static String valueOf(SqlTokens tokens, int index) {
        return tokens.is(index, SqlTokens.Kind.STRING) ? tokens.content(index) : tokens.name(index);
    }

    private static boolean isOther(String setting, List<String> values, ConnectionDefaults defaults) {
        String name = setting.toLowerCase(Locale.ROOT);
        if (values.isEmpty() || RESETS.contains(values.getFirst().toLowerCase(Locale.ROOT))) {
            return false;
        }
        return (PATHS.contains(name) && defaults.isOtherPath(values))
                || (SCHEMAS.contains(name) && defaults.isOtherSchema(values.getFirst()))
                || (ROLES.contains(name) && defaults.isOtherRole(values.getFirst()))
                || (ZONES.contains(name) && defaults.isOtherZone(values.getFirst()))
                || (name.equals("catalog") && defaults.isOtherCatalog(values.getFirst()));
    }
}
