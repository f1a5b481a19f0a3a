package io.concordcache.hibernate.sql;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * One reading of an SQL text, or a part of it, without comments and spaces. Tokens are addressed by their index from 0. A test of an index out of range
 * is false, so callers can look ahead and back freely. Immutable.
 *
 * <p>The <i>top level</i> consists of the tokens outside all parentheses and brackets that open in this part.
 */
public final class SqlTokens {
    /** The lexical classes. */
    public enum Kind {
        /** A keyword, or a name without quotes. */
        WORD,
        /** A word directly after a dot, which is no keyword. */
        MEMBER,
        QUOTED_NAME,
        /** Is in double quotes, which the database may take for those of a string. It counts as a name. */
        NAME_OR_STRING,
        STRING,
        NUMBER,
        /** Any other single character. */
        SYMBOL
    }

    /** The integers for each token: its offset in the text, and its {@linkplain #pack kind and extent}. */
    static final int WIDTH = 2;

    private static final int KIND_BITS = 3;

    /** The longest text whose tokens can be packed. */
    static final int MAX_LENGTH = Integer.MAX_VALUE >> KIND_BITS;

    private static final Kind[] KINDS = Kind.values();

    private final String sql;
    private final int[] data;
    private final int first;
    private final int size;

    SqlTokens(String sql, int[] data, int first, int size) {
        this.sql = sql;
        this.data = data;
        this.first = first;
        this.size = size;
    }

    /** @param extent the number of characters. For a symbol, it is the distance in tokens to the one that closes it, or else 0 */
    @SuppressWarnings("EnumOrdinal") // tokens are never stored
    static int pack(Kind kind, int extent) {
        return (extent << KIND_BITS) | kind.ordinal();
    }

    static int extentOf(int packed) {
        return packed >> KIND_BITS;
    }

    public int size() {
        return size;
    }

    public boolean is(int index, Kind kind) {
        return index >= 0 && index < size && kind(index) == kind;
    }

    public boolean is(int index, char symbol) {
        return is(index, Kind.SYMBOL) && sql.charAt(start(index)) == symbol;
    }

    /** Returns whether a token is the keyword, in any case. */
    public boolean is(int index, String keyword) {
        return is(index, Kind.WORD) && spells(start(index), end(index), keyword);
    }

    public boolean isAny(int index, List<String> keywords) {
        for (int i = 0; i < keywords.size(); i++) {
            if (is(index, keywords.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether one of the keywords occurs at any depth. */
    public boolean containsAny(List<String> keywords) {
        for (int i = 0; i < size; i++) {
            if (isAny(i, keywords)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a token can be a name, which includes keywords. */
    public boolean isName(int index) {
        return is(index, Kind.WORD) || is(index, Kind.MEMBER) || isQuotedName(index);
    }

    public boolean isQuotedName(int index) {
        return is(index, Kind.QUOTED_NAME) || is(index, Kind.NAME_OR_STRING);
    }

    /** Returns whether no space or comment separates a token from the next. */
    public boolean touchesNext(int index) {
        return index >= 0 && index + 1 < size && end(index) == start(index + 1);
    }

    /** Returns the index after the name, with all its qualifiers, that begins at an index; that index itself if none does. */
    public int endOfName(int index) {
        int end = isName(index) ? index + 1 : index;
        while (end > index && is(end, '.')) {
            int part = is(end + 1, '.') ? end + 2 : end + 1; // SQL Server can omit the schema
            if (!isName(part)) {
                break;
            }
            end = part + 1;
        }
        return end;
    }

    /** Returns the index after a token, and after all that it encloses if it opens parentheses or brackets. Takes constant time. */
    public int skip(int index) {
        return Math.min(size, index + 1 + (is(index, Kind.SYMBOL) ? extent(index) : 0));
    }

    /** Returns the index of the first of the keywords on the level of an index, or else that of the token that ends this level, or the size. */
    public int find(int from, List<String> keywords) {
        int at = Math.min(from, size);
        while (at < size && !isAny(at, keywords) && !is(at, ')') && !is(at, ']')) {
            at = skip(at);
        }
        return at;
    }

    /** Returns the tokens from one index to before another, as far as they exist. Copies nothing. */
    public SqlTokens slice(int from, int to) {
        int start = Math.min(from, size);
        return new SqlTokens(sql, data, first + start, Math.max(0, Math.min(to, size) - start));
    }

    /** Returns the parts between the occurrences of a symbol on the top level, including empty ones. */
    public List<SqlTokens> split(char separator) {
        List<SqlTokens> parts = new ArrayList<>();
        int start = 0;
        for (int at = 0; at < size; at = skip(at)) {
            if (is(at, separator)) {
                parts.add(slice(start, at));
                start = at + 1;
            }
        }
        parts.add(slice(start, size));
        return parts;
    }

    /** Returns the statements of a script that are not empty. */
    public List<SqlTokens> statements() {
        List<SqlTokens> statements = split(';');
        statements.removeIf(each -> each.size == 0);
        return statements;
    }

    /** Returns the index of the first token that is no opening parenthesis. */
    public int head() {
        int at = 0;
        while (is(at, '(')) {
            at++;
        }
        return at;
    }

    /** Returns a token as it is written. A name with Unicode escapes is returned as an ordinary quoted name. */
    public String text(int index) {
        int start = start(index);
        return is(index, Kind.QUOTED_NAME) && sql.charAt(start + 1) == '&' && Character.isLetter(sql.charAt(start))
                ? unescape(start + 2, end(index))
                : sql.substring(start, end(index));
    }

    /** Returns a name without its quotes. */
    public String name(int index) {
        String text = text(index);
        if (!isQuotedName(index)) {
            return text;
        }
        String quote = text.substring(text.length() - 1);
        return text.substring(1, text.length() - 1).replace(quote + quote, quote);
    }

    /** Returns what is between the quotes of a string or name, with its escapes. */
    public String content(int index) {
        String text = text(index);
        int delimiter = text.charAt(0) == '$' ? text.indexOf('$', 1) + 1 : 1;
        return text.substring(delimiter, text.length() - delimiter);
    }

    /** Returns the {@linkplain #text texts} of the tokens without spaces, which for a qualified name is its spelling. */
    public String joined() {
        if (size == 1) {
            return text(0);
        }
        StringBuilder joined = new StringBuilder();
        for (int i = 0; i < size; i++) {
            joined.append(text(i));
        }
        return joined.toString();
    }

    /** Returns the text from the first token to the last, with its spaces and comments. */
    public String source() {
        return size == 0 ? "" : sql.substring(start(0), end(size - 1));
    }

    Kind kind(int index) {
        return KINDS[data[(first + index) * WIDTH + 1] & ((1 << KIND_BITS) - 1)];
    }

    int start(int index) {
        return data[(first + index) * WIDTH];
    }

    int end(int index) {
        return start(index) + (kind(index) == Kind.SYMBOL ? 1 : extent(index));
    }

    /** @param other a reading of the same text */
    boolean hasSameTokens(SqlTokens other) {
        return Arrays.equals(
                data,
                first * WIDTH,
                (first + size) * WIDTH,
                other.data,
                other.first * WIDTH,
                (other.first + other.size) * WIDTH);
    }

    private int extent(int index) {
        return extentOf(data[(first + index) * WIDTH + 1]);
    }

    private boolean spells(int start, int end, String keyword) {
        return end - start == keyword.length() && sql.regionMatches(true, start, keyword, 0, keyword.length());
    }

    /** Keeps a malformed escape, which the database rejects. */
    private String unescape(int start, int end) {
        StringBuilder name = new StringBuilder();
        int at = start;
        while (at < end) {
            char next = sql.charAt(at++);
            int digits = next == '\\' && sql.charAt(at) == '+' ? at + 1 : at;
            int after = digits + (digits == at ? 4 : 6);
            int codePoint = next == '\\' && after < end ? hexadecimal(digits, after) : -1;
            if (Character.isValidCodePoint(codePoint)) {
                name.appendCodePoint(codePoint).append(codePoint == '"' ? "\"" : "");
                at = after;
            } else {
                name.append(next);
                at += next == '\\' && sql.charAt(at) == '\\' ? 1 : 0;
            }
        }
        return name.toString();
    }

    private int hexadecimal(int start, int end) {
        String digits = sql.substring(start, end);
        return digits.chars().allMatch(HexFormat::isHexDigit) ? HexFormat.fromHexDigits(digits) : -1;
    }
}
