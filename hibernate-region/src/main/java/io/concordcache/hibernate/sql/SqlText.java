package io.concordcache.hibernate.sql;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An SQL text with each reading that a database may give it. Immutable.
 *
 * <p>Nearly every text has one reading. That includes {@code escape '\'} and {@code 'it\'s'}, because a server in the other mode rejects them. A text
 * has several if it is valid in modes that split it differently, or has a comment that only some servers execute. It is <i>unreadable</i> if a string,
 * name, comment or parenthesis is unterminated in every mode, or if its readings cannot be listed.
 */
public final class SqlText {
    private static final Pattern QUALIFIER_PLACEHOLDER = Pattern.compile("\\{h-(?:schema|catalog|domain)}");
    private static final Pattern ALIAS_PLACEHOLDER = Pattern.compile("\\$(?:PlaceHolder|element|index)\\$|\\{@}");
    private static final Pattern QUOTES = Pattern.compile("[\"`\\[\\]]");
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_$]++");

    private final String sql;
    private final List<SqlTokens> readings;

    private SqlText(String sql, List<SqlTokens> readings) {
        this.sql = sql;
        this.readings = readings;
    }

    /** Reads a statement, a script or the body of a routine, in linear time. Never throws. */
    public static SqlText of(String sql, SqlSyntax syntax) {
        return new SqlText(sql, SqlTokenizer.readings(sql, syntax));
    }

    /** Reads SQL from a mapping, {@linkplain #withoutPlaceholders without its placeholders}. */
    public static SqlText ofMapping(String sql, SqlSyntax syntax) {
        return of(withoutPlaceholders(sql), syntax);
    }

    /**
     * Converts SQL from a mapping, in which Hibernate has not yet replaced its placeholders and escaped colons. The default schema is omitted, and a
     * placeholder that resembles a dollar quote or a variable becomes {@code {alias}}.
     */
    public static String withoutPlaceholders(String sql) {
        String unqualified =
                QUALIFIER_PLACEHOLDER.matcher(sql.replace("\\:", ":")).replaceAll("");
        return ALIAS_PLACEHOLDER.matcher(unqualified).replaceAll("{alias}");
    }

    /** Returns an identifier in lower case, without its qualifiers and quotes. */
    public static String normalize(String identifier) {
        String name = identifier.substring(identifier.lastIndexOf('.') + 1);
        boolean isQuoted =
                name.indexOf('"') >= 0 || name.indexOf('`') >= 0 || name.indexOf('[') >= 0 || name.indexOf(']') >= 0;
        return (isQuoted ? QUOTES.matcher(name).replaceAll("") : name).toLowerCase(Locale.ROOT);
    }

    public boolean isReadable() {
        return !readings.isEmpty();
    }

    /** Returns at least one reading. For an unreadable text it is the {@link #guess}. */
    public List<SqlTokens> readings() {
        return isReadable() ? readings : List.of(guess(sql));
    }

    /** Returns a reading that takes strings and comments for code, and tolerates any error, as in a part of a statement. It proves nothing. */
    public static SqlTokens guess(String sql) {
        return SqlTokenizer.guess(sql);
    }

    /** Returns whether a reading passes a test; true if the text is unreadable. */
    public boolean may(Predicate<SqlTokens> test) {
        for (int i = 0; i < readings.size(); i++) {
            if (test.test(readings.get(i))) {
                return true;
            }
        }
        return !isReadable();
    }

    /** Returns whether all readings pass a test; false if the text is unreadable. */
    public boolean must(Predicate<SqlTokens> test) {
        return !may(test.negate());
    }

    /** Returns what all readings agree on, or the fallback if they differ or the text is unreadable. */
    public <T> T agreed(Function<SqlTokens, T> question, T fallback) {
        if (!isReadable()) {
            return fallback;
        }
        T answer = question.apply(readings.get(0));
        for (int i = 1; i < readings.size(); i++) {
            if (!answer.equals(question.apply(readings.get(i)))) {
                return fallback;
            }
        }
        return answer;
    }

    /** Returns a new set of what any of the {@link #readings} contains, which may be incomplete if the text is unreadable. */
    public <T> Set<T> union(Function<SqlTokens, ? extends Collection<T>> finder) {
        Set<T> found = new HashSet<>();
        readings().forEach(tokens -> found.addAll(finder.apply(tokens)));
        return found;
    }

    /** Returns the names and keywords as they are written, and also the words in strings and comments, because a function may run a string. */
    public Set<String> words() {
        Set<String> words = union(this::wordsOf);
        if (!isReadable()) {
            addWords(WORD.matcher(sql), words); // the guess may take any text for a quoted name
        }
        return words;
    }

    private Set<String> wordsOf(SqlTokens tokens) {
        Set<String> words = new HashSet<>();
        Matcher between = WORD.matcher(sql);
        int gap = 0;
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.isName(i)) {
                addWords(between.region(gap, tokens.start(i)), words);
                words.add(tokens.text(i));
                gap = tokens.end(i);
            }
        }
        addWords(between.region(gap, sql.length()), words);
        return words;
    }

    private static void addWords(Matcher matcher, Set<String> words) {
        while (matcher.find()) {
            words.add(matcher.group());
        }
    }
}
