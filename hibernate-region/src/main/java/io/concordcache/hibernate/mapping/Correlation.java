package io.concordcache.hibernate.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The equality that ties a simple subquery to one row, as in {@code select sum(c.amount) from charge c where c.invoice_id = id}.
 * Names are {@linkplain SqlNames normalized}.
 *
 * @param outerColumn null for the parameter of a custom loader
 */
record Correlation(String table, String column, @Nullable String outerColumn) {
    private static final Pattern LITERAL = Pattern.compile("'[^']*'");
    private static final Pattern QUERY_KEYWORD = Pattern.compile("\\b(?:select|from|table)\\b");
    private static final Pattern FROM = Pattern.compile("\\bfrom ([\\w.]+)(?: (?:as )?(\\w+))? where\\b");
    private static final Pattern END = Pattern.compile("\\b(?:order by|group by|having|limit|fetch|offset)\\b");
    private static final Pattern NO_CONJUNCTION = Pattern.compile("\\b(?:or|xor|between|case|connect)\\b|\\|\\|");
    private static final Pattern OUTER = Pattern.compile("(?:\\{alias}\\.)?([a-z_]\\w*)");
    private static final Pattern PARAMETER = Pattern.compile("\\?1?|:\\w+");

    /** Returns the equalities that each row of the fragment's only query satisfies; nothing if it is not that simple. */
    static List<Correlation> in(String fragment) {
        String sql = LITERAL.matcher(fragment)
                .replaceAll("''")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[\"`]", "")
                .replaceAll("\\s+", " ");
        Matcher from = FROM.matcher(sql);
        if (QUERY_KEYWORD.matcher(sql).results().count() != 2
                || sql.contains("--")
                || sql.contains("/*")
                || !from.find()) {
            return List.of();
        }
        String clauses = SqlNames.topLevel(sql.substring(from.end()));
        if (NO_CONJUNCTION.matcher(clauses).find()) {
            return List.of();
        }
        String table = SqlNames.normalize(from.group(1));
        Pattern inner = Pattern.compile("(" + Objects.requireNonNullElse(from.group(2), table) + "\\.)?(\\w+)");
        List<Correlation> found = new ArrayList<>();
        for (String term : END.split(clauses, 2)[0].split("\\band\\b", -1)) {
            String[] sides = term.split("=", -1);
            for (int i = 0; sides.length == 2 && i < 2; i++) {
                Matcher own = inner.matcher(sides[i].strip());
                String other = sides[1 - i].strip();
                Matcher outer = OUTER.matcher(other);
                if (own.matches() && PARAMETER.matcher(other).matches()) {
                    found.add(new Correlation(table, own.group(2), null));
                } else if (own.matches() && own.group(1) != null && outer.matches()) {
                    found.add(new Correlation(table, own.group(2), outer.group(1))); // Hibernate qualifies a bare name
                }
            }
        }
        return found;
    }
}
