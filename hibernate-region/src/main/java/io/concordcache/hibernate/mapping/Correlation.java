package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The equality that ties a simple subquery to one row, as in {@code select sum(c.amount) from charge c where c.invoice_id = id}.
 * Names are {@linkplain SqlNames normalized}.
 *
 * @param outerColumn null for the parameter of a custom loader
 */
record Correlation(String table, String column, @Nullable String outerColumn) {
    private static final List<String> QUERY_KEYWORDS = List.of("select", "from", "table");
    private static final List<String> AFTER_CONDITION = List.of("order", "group", "having", "limit", "fetch", "offset");
    private static final List<String> NO_CONJUNCTION = List.of("or", "xor", "between", "case", "connect");

    /** Returns the equalities that each row of the fragment's only query satisfies; nothing if it is not that simple. */
    static List<Correlation> in(SqlText fragment) {
        return fragment.agreed(Correlation::in, List.of());
    }

    private static List<Correlation> in(SqlTokens tokens) {
        int[] keywords = IntStream.range(0, tokens.size())
                .filter(i -> tokens.isAny(i, QUERY_KEYWORDS))
                .toArray();
        if (keywords.length != 2 || !tokens.is(keywords[1], "from") || !tokens.isName(keywords[1] + 1)) {
            return List.of();
        }
        int afterTable = tokens.endOfName(keywords[1] + 1);
        int alias =
                tokens.is(afterTable, "where") ? afterTable - 1 : afterTable + (tokens.is(afterTable, "as") ? 1 : 0);
        SqlTokens clauses = tokens.slice(alias + 2, tokens.find(alias + 2, List.of()));
        if (!tokens.isName(alias) || !tokens.is(alias + 1, "where") || !isConjunction(clauses)) {
            return List.of();
        }
        String table = nameAt(tokens, afterTable - 1);
        String qualifier = nameAt(tokens, alias);
        SqlTokens condition = clauses.slice(0, clauses.find(0, AFTER_CONDITION));
        List<Correlation> found = new ArrayList<>();
        int start = 0;
        while (start < condition.size()) {
            int end = condition.find(start, List.of("and"));
            List<SqlTokens> sides = condition.slice(start, end).split('=');
            for (int i = 0; sides.size() == 2 && i < 2; i++) {
                Correlation equality = of(table, qualifier, sides.get(i), sides.get(1 - i));
                if (equality != null) {
                    found.add(equality);
                }
            }
            start = end + 1;
        }
        return found;
    }

    /** On MySQL, {@code ||} means {@code or}. */
    private static boolean isConjunction(SqlTokens clauses) {
        for (int i = 0; i < clauses.size(); i = clauses.skip(i)) {
            if (clauses.isAny(i, NO_CONJUNCTION) || (clauses.is(i, '|') && clauses.is(i + 1, '|'))) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable Correlation of(String table, String qualifier, SqlTokens own, SqlTokens other) {
        boolean isQualified =
                own.size() == 3 && own.endOfName(0) == 3 && nameAt(own, 0).equals(qualifier);
        if (!isQualified && !(own.size() == 1 && isColumn(own, 0))) {
            return null;
        }
        String column = nameAt(own, own.size() - 1);
        if (isParameter(other)) {
            return new Correlation(table, column, null);
        }
        int last = other.size() - 1;
        // Hibernate qualifies a bare name with the outer alias.
        boolean isOuter = isColumn(other, last)
                && (last == 0 || other.slice(0, last).joined().equalsIgnoreCase("{alias}."));
        return isQualified && isOuter ? new Correlation(table, column, nameAt(other, last)) : null;
    }

    private static boolean isColumn(SqlTokens tokens, int index) {
        return tokens.isName(index) && !tokens.is(index, SqlTokens.Kind.NAME_OR_STRING);
    }

    private static boolean isParameter(SqlTokens tokens) {
        return tokens.is(0, ':')
                ? tokens.size() == 2 && tokens.isName(1)
                : List.of("?", "?1").contains(tokens.joined());
    }

    private static String nameAt(SqlTokens tokens, int index) {
        return SqlNames.normalize(tokens.text(index));
    }
}
