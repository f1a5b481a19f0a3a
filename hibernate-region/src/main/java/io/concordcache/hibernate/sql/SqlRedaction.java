package io.concordcache.hibernate.sql;

import io.concordcache.hibernate.sql.SqlTokens.Kind;
import java.util.List;
import java.util.regex.Pattern;

/** Makes SQL fit for logs and reports: each literal becomes a question mark, and comments are dropped. */
public final class SqlRedaction {
    static final int MAX_LENGTH = 2_000;

    private static final String UNREADABLE = "(unreadable SQL)";
    private static final String OMISSION = " ... ";
    private static final List<String> BOOLEANS = List.of("true", "false");

    /** The length of a list would tell texts apart that are the same query. */
    private static final Pattern LIST = Pattern.compile("(?i)(\\bin ?\\()\\?(?:, ?\\?)*+\\)");

    private SqlRedaction() {}

    /** Returns one line of bounded length. Where the modes of a database disagree on what is a literal, the rest is omitted. */
    public static String of(String sql, SqlSyntax syntax) {
        SqlText text = SqlText.of(sql, syntax);
        if (!text.isReadable()) {
            return UNREADABLE;
        }
        String line = LIST.matcher(text.readings().stream()
                        .map(tokens -> of(sql, tokens))
                        .reduce(SqlRedaction::commonStart)
                        .orElse(UNREADABLE))
                .replaceAll("$1?)");
        return line.length() <= MAX_LENGTH
                ? line
                : line.substring(0, MAX_LENGTH / 2 - OMISSION.length())
                        + OMISSION
                        + line.substring(line.length() - MAX_LENGTH / 2);
    }

    private static String of(String sql, SqlTokens tokens) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < tokens.size(); i++) {
            if (i > 0 && !tokens.touchesNext(i - 1)) {
                line.append(' ');
            }
            boolean isNumber = beginsNumber(sql, tokens, i);
            if (isNumber
                    || tokens.is(i, Kind.STRING)
                    || tokens.is(i, Kind.NAME_OR_STRING)
                    || tokens.isAny(i, BOOLEANS)) {
                line.append('?');
            } else {
                line.append(sql.substring(tokens.start(i), tokens.end(i)).replace('\n', ' '));
            }
            while (isNumber && tokens.touchesNext(i) && continuesNumber(tokens, i + 1)) {
                i++;
            }
        }
        return line.toString();
    }

    /** The tokenizer takes {@code 0xFF} for a word in some databases, and so {@code $12.50} in others. */
    private static boolean beginsNumber(String sql, SqlTokens tokens, int at) {
        char first = sql.charAt(tokens.start(at));
        return Character.isDigit(first) || (first == '$' && tokens.is(at, Kind.WORD));
    }

    /** As in {@code 0xFF} and {@code 1_000.5}. */
    private static boolean continuesNumber(SqlTokens tokens, int at) {
        return tokens.is(at, Kind.WORD)
                || tokens.is(at, Kind.MEMBER)
                || tokens.is(at, Kind.NUMBER)
                || tokens.is(at, '.');
    }

    private static String commonStart(String one, String other) {
        if (one.equals(other)) {
            return one;
        }
        int end = 0;
        while (end < one.length() && end < other.length() && one.charAt(end) == other.charAt(end)) {
            end++;
        }
        return one.substring(0, end).stripTrailing() + OMISSION.stripTrailing();
    }
}
