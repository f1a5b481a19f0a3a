package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.mapping.SqlInputs.Call;
import io.concordcache.hibernate.mapping.SqlInputs.Name;
import io.concordcache.hibernate.sql.BuiltInNames;
import io.concordcache.hibernate.sql.SqlReader;
import io.concordcache.hibernate.sql.SqlSummary;
import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@linkplain SqlInputs inputs} that a text names, in linear time. It may find too many, but not too few. An instance reads one text. */
public final class InputReader {
    private static final List<String> QUERIES = List.of("select", "with", "values", "table", "call");

    /** These need no parentheses. */
    private static final List<String> SESSION_VALUES = List.of(
            ("current_date current_time current_timestamp localtime localtimestamp sysdate systimestamp utc_date utc_time utc_timestamp"
                            + " current_user session_user system_user current_role current_schema current_catalog current_path"
                            + " sessiontimezone tablesample sql_calc_found_rows")
                    .split(" "));

    /** What follows {@code current} in Derby and Db2. */
    private static final List<String> REGISTERS =
            List.of("date", "time", "timestamp", "timezone", "schema", "sqlid", "user", "isolation", "path", "server");

    private static final List<String> LOCKS = List.of("update", "share", "no", "key");

    /** A name after the parentheses of one of these begins an expression, and so is no alias. */
    private static final List<String> BEFORE_EXPRESSION = List.of("on", "top", "operator");

    private final SqlSyntax syntax;
    private final List<Name> relations = new ArrayList<>();
    private final Set<Name> shadowed = new HashSet<>();
    private final Set<Call> functions = new HashSet<>();
    private @Nullable String unknown;

    private InputReader(SqlSyntax syntax) {
        this.syntax = syntax;
    }

    /** Reads what is sent to the driver. Never throws. */
    public static SqlInputs ofQuery(String sql, SqlSyntax syntax) {
        SqlText text = SqlText.of(sql, syntax);
        boolean isQuery = text.must(script ->
                script.statements().stream().allMatch(each -> each.isAny(each.head(), QUERIES) || each.is(0, '{')));
        return isQuery ? new InputReader(syntax).read(text, SqlReader.read(sql, syntax)) : SqlInputs.UNREADABLE;
    }

    /** Reads the source of a view or routine, or a fragment of a mapping. Never throws. */
    public static SqlInputs ofBody(String source, SqlSyntax syntax) {
        return new InputReader(syntax).read(SqlText.of(source, syntax), SqlReader.readBody(source, syntax));
    }

    /** Returns what a source may also read if its strings are taken for code, without the names that turn out not to exist. */
    public static SqlInputs guess(String source, SqlSyntax syntax) {
        InputReader reader = new InputReader(syntax);
        reader.add(SqlText.guess(source));
        reader.shadowed.addAll(reader.relations);
        return new SqlInputs(List.of(), reader.shadowed, Set.of(), null);
    }

    private SqlInputs read(SqlText text, SqlSummary effects) {
        if (!text.isReadable() || effects.isOpaque()) {
            return SqlInputs.UNREADABLE;
        }
        if (!effects.writes().isEmpty() || !effects.traits().isEmpty()) {
            return SqlInputs.ofUnknown("a statement that writes");
        }
        text.readings().forEach(script -> script.statements().forEach(this::add));
        effects.procedures().forEach(name -> functions.add(new Call(new Name("", name), true)));
        if (syntax == SqlSyntax.POSTGRESQL) {
            effects.names().forEach(key -> functions.add(Call.implied(key)));
        }
        return new SqlInputs(relations, shadowed, functions, unknown);
    }

    private void add(SqlTokens code) {
        Set<String> defined = SqlSources.commonTables(code);
        Set<Integer> startsOfRelations = new HashSet<>();
        List<Integer> starts = new ArrayList<>(SqlSources.startsOfSources(code));
        if (syntax == SqlSyntax.SQLITE) { // where a table can follow IN
            IntStream.range(1, code.size())
                    .filter(i -> code.is(i - 1, "in") && code.isName(i))
                    .forEach(starts::add);
        }
        for (int start : starts) {
            int end = code.endOfName(start);
            if (!code.is(end, '(')) {
                startsOfRelations.add(start);
                Name name = nameOf(code, start, end);
                (name.schema().isEmpty() && defined.contains(name.name()) ? shadowed : relations).add(name);
            }
        }
        Set<Integer> startsOfExpressions = new HashSet<>();
        for (int i = 0; i < code.size(); i = Math.max(i + 1, code.endOfName(i))) {
            int end = code.endOfName(i);
            if (code.isAny(i - 1, BEFORE_EXPRESSION) && code.is(i, '(')) {
                startsOfExpressions.add(code.skip(i));
            }
            String input = startsOfRelations.contains(i) ? null : sessionInput(code, i);
            if (input != null) {
                unknown = unknown != null && SqlInputs.IDENTITIES.contains(input) ? unknown : input;
            } else if (end > i && code.is(end, '(') && (startsOfExpressions.contains(i) || !isDeclaration(code, i))) {
                functions.add(new Call(nameOf(code, i, end), !code.is(end + 1, ')')));
            }
        }
    }

    private static Name nameOf(SqlTokens code, int start, int end) {
        String schema = end - start < 3 ? "" : code.name(code.isName(end - 3) ? end - 3 : end - 4);
        return new Name(schema, SqlNames.normalize(code.text(end - 1)));
    }

    /** Returns whether a name before a parenthesis is a type, or an alias with a list of columns. */
    private static boolean isDeclaration(SqlTokens code, int name) {
        return code.is(name - 1, "as")
                || (code.is(name - 1, ':') && code.is(name - 2, ':'))
                || code.is(name - 1, ')')
                || code.is(name - 1, "ordinality")
                || SqlSources.definesCommonTable(code, name);
    }

    /** Returns a description if the token reads the clock, the session or a sequence, is random, or takes a lock. */
    private @Nullable String sessionInput(SqlTokens code, int at) {
        if (code.is(at, SqlTokens.Kind.STRING)) {
            String content = code.content(at).strip().toLowerCase(Locale.ROOT);
            boolean isConverted = syntax != SqlSyntax.MYSQL && syntax != SqlSyntax.H2;
            return isConverted && BuiltInNames.isRelativeTime(content)
                    ? "the time '" + relativeWord(content) + "'"
                    : null;
        }
        int end = code.endOfName(at);
        if (end > at + 1) {
            String member = SqlNames.normalize(code.text(end - 1));
            return member.equals("nextval") || member.equals("currval") ? "a sequence" : null;
        }
        if (code.isAny(at, SESSION_VALUES) || isUser(code, at)) {
            return code.text(at).toLowerCase(Locale.ROOT);
        }
        if (code.is(at, "current") && code.isAny(at + 1, REGISTERS)) {
            return "current " + code.text(at + 1).toLowerCase(Locale.ROOT);
        }
        if ((code.is(at, "next") || code.is(at, "previous") || code.is(at, "current"))
                && code.is(at + 1, "value")
                && code.is(at + 2, "for")) {
            return "a sequence";
        }
        if ((code.is(at, "for") && code.isAny(at + 1, LOCKS))
                || (code.is(at, "lock") && code.is(at + 1, "in"))
                || code.is(at, "updlock")) {
            return "a row lock";
        }
        boolean isVariable = code.is(at, '@') && code.touchesNext(at) && syntax != SqlSyntax.POSTGRESQL;
        return isVariable ? "a session variable" : null;
    }

    /** The rest of the literal is a value, which no report may show. */
    private static String relativeWord(String time) {
        return Stream.of("today", "tomorrow", "yesterday")
                .filter(time::contains)
                .findFirst()
                .orElse("now");
    }

    /** MySQL and SQLite do not reserve this word. */
    private boolean isUser(SqlTokens code, int at) {
        return code.is(at, "user") && syntax != SqlSyntax.MYSQL && syntax != SqlSyntax.SQLITE && !code.is(at - 1, "as");
    }
}
