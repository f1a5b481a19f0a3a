package io.concordcache.hibernate.sql;

import static io.concordcache.hibernate.sql.SqlTokens.WIDTH;

import io.concordcache.hibernate.sql.SqlTokens.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Splits SQL into tokens. An instance makes one pass under one set of {@linkplain LexicalRule rules}, in linear time and without recursion. It notes
 * which rules it has asked for, so another mode needs a pass only if it differs in one of those. Ordinary SQL therefore takes a single pass.
 */
final class SqlTokenizer {
    private static final int NONE = -1;
    private static final int MAX_FIRST_CAPACITY = 1024;

    private enum Outcome {
        COMPLETE,
        /** A server in this mode reports a syntax error. */
        REJECTED,
        /** A server may accept the text, but how it reads it is unknown. */
        UNCERTAIN
    }

    private final String sql;
    private final int length;
    private final int rules;
    private final int uncertainRules;

    /** Whether the pass takes strings and comments for code, and tolerates any error. */
    private final boolean isGuess;

    private int[] data;
    private int size;
    private int at;
    private Outcome outcome = Outcome.COMPLETE;

    /** The uncertain rules on which the tokens depend. */
    private int askedRules;

    /** The innermost parenthesis or bracket that is open. Until it is closed, its extent leads to the next outer one. */
    private int open = NONE;

    /** The number of tokens up to the last semicolon that ends a statement and follows the first use of an uncertain rule. */
    private int disputedStatements;

    private int lastEscapeString = NONE;
    private boolean isInExecutableComment;

    /** How the executable comments begin that depend on the server; empty before the first. */
    private String condition = "";

    private SqlTokenizer(String sql, int rules, int uncertainRules, boolean isGuess) {
        this.sql = sql;
        this.rules = rules;
        this.uncertainRules = uncertainRules;
        this.isGuess = isGuess;
        length = Math.min(sql.length(), SqlTokens.MAX_LENGTH);
        data = new int[Math.min(length / 3 + 4, MAX_FIRST_CAPACITY) * WIDTH];
    }

    /** Returns the distinct readings in all modes of a syntax, or nothing if the text is unreadable. */
    static List<SqlTokens> readings(String sql, SqlSyntax syntax) {
        if (sql.length() > SqlTokens.MAX_LENGTH || sql.indexOf('\0') >= 0) { // SQLite ends the text there
            return List.of();
        }
        SqlTokenizer first = new SqlTokenizer(sql, syntax.modes[0], syntax.uncertainRules, false).run();
        if (first.askedRules == 0) {
            return first.outcome == Outcome.COMPLETE ? List.of(first.tokens(first.size)) : List.of();
        }
        List<SqlTokenizer> passes = new ArrayList<>(List.of(first));
        for (int mode : syntax.modes) {
            if (passes.stream().noneMatch(pass -> ((pass.rules ^ mode) & pass.askedRules) == 0)) {
                passes.add(new SqlTokenizer(sql, mode, syntax.uncertainRules, false).run());
            }
        }
        return readingsOf(passes, sql);
    }

    /** A mode that rejects the text has no reading, except that a server runs the statements of a script that precede the error. */
    private static List<SqlTokens> readingsOf(List<SqlTokenizer> passes, String sql) {
        if (passes.stream().anyMatch(pass -> pass.outcome == Outcome.UNCERTAIN)
                || passes.stream().noneMatch(pass -> pass.outcome == Outcome.COMPLETE)
                || (passes.stream().anyMatch(SqlTokenizer::dependsOnSetting) && maySwitchMode(sql))) {
            return List.of();
        }
        List<SqlTokens> readings = new ArrayList<>();
        for (SqlTokenizer pass : passes) {
            boolean isComplete = pass.outcome == Outcome.COMPLETE;
            SqlTokens tokens = pass.tokens(isComplete ? pass.size : pass.disputedStatements);
            if ((isComplete || tokens.size() > 0) && readings.stream().noneMatch(tokens::hasSameTokens)) {
                readings.add(tokens);
            }
        }
        return readings;
    }

    private boolean dependsOnSetting() {
        return (askedRules & LexicalRule.BACKSLASH_ESCAPES.bit()) != 0;
    }

    /** The statements of such a script may each have another mode. */
    private static boolean maySwitchMode(String sql) {
        if (sql.indexOf(';') < 0) {
            return false;
        }
        String text = sql.toLowerCase(Locale.ROOT);
        return text.contains("sql_mode") || text.contains("standard_conforming_strings");
    }

    /** Returns the words, quoted names and symbols of any text, including those in its strings and comments. */
    static SqlTokens guess(String sql) {
        SqlTokenizer pass = new SqlTokenizer(sql, 0, 0, true).run();
        return pass.tokens(pass.size);
    }

    private SqlTokens tokens(int count) {
        return new SqlTokens(sql, data, 0, count);
    }

    private boolean follows(LexicalRule rule) {
        askedRules |= rule.bit() & uncertainRules;
        return (rules & rule.bit()) != 0;
    }

    private SqlTokenizer run() {
        while (at < length) {
            next(sql.charAt(at));
        }
        if (outcome == Outcome.COMPLETE && (open != NONE || isInExecutableComment)) {
            outcome = Outcome.REJECTED;
        }
        while (open != NONE) {
            closeInnermost(0);
        }
        return this;
    }

    private void stop(Outcome reason) {
        outcome = reason;
        at = length;
    }

    private void next(char first) {
        if (isSpace(first)) {
            at++;
        } else if (isLetter(first)) {
            word();
        } else if (isDigit(first)) {
            number();
        } else if (first == '"' || first == '`') {
            quotedName(first);
        } else if (isGuess || !readsLiteralOrComment(first)) {
            symbol(first);
        }
    }

    /** Returns false, and consumes nothing, if the character is only a symbol. */
    private boolean readsLiteralOrComment(char first) {
        char second = charAt(at + 1);
        if (first == '\'') {
            // PostgreSQL continues an escape string in one that directly follows it.
            string(at, lastEscapeString != NONE && lastEscapeString == size - 1);
        } else if (first == '/' && second == '*') {
            blockComment();
        } else if (first == '*' && second == '/' && isInExecutableComment) {
            isInExecutableComment = false;
            at += 2;
        } else if (beginsLineComment(first, second)) {
            lineComment();
        } else if (first == '[' && follows(LexicalRule.BRACKET_NAMES)) {
            bracketName();
        } else if (first == '$' && follows(LexicalRule.DOLLAR_QUOTES)) {
            dollarQuoted();
        } else if (isNamePart(first)) {
            word();
        } else {
            return false;
        }
        return true;
    }

    private void word() {
        int start = at;
        int end = start + 1;
        while (end < length && isNamePart(sql.charAt(end))) {
            end++;
        }
        char after = charAt(end);
        if ((after == '\'' || after == '&') && !isGuess && readsPrefixedLiteral(end)) {
            return;
        }
        boolean isMember = size > 0 && data[(size - 1) * WIDTH] == start - 1 && sql.charAt(start - 1) == '.';
        add(isMember ? Kind.MEMBER : Kind.WORD, end);
        if (isWord(start, end, "uescape") && tokens(size).is(size - 2, Kind.QUOTED_NAME) && !isGuess) {
            stop(Outcome.UNCERTAIN);
        }
    }

    /** @param end that of a word, which may be the prefix */
    private boolean readsPrefixedLiteral(int end) {
        if (charAt(end) == '&') {
            char quote = charAt(end + 1);
            if (!isWord(at, end, "u") || (quote != '\'' && quote != '"') || !follows(LexicalRule.UNICODE_ESCAPES)) {
                return false;
            }
            add(quote == '"' ? Kind.QUOTED_NAME : Kind.STRING, endOfQuoted(end + 1, quote));
        } else if (isWord(at, end, "e") && follows(LexicalRule.ESCAPE_STRINGS)) {
            string(end, true);
        } else if ((isWord(at, end, "q") || isWord(at, end, "nq")) && follows(LexicalRule.ALTERNATIVE_QUOTES)) {
            int pair = "([{<".indexOf(charAt(end + 1));
            add(Kind.STRING, after((pair < 0 ? charAt(end + 1) : ")]}>".charAt(pair)) + "'", end + 2));
        } else {
            return false;
        }
        return true;
    }

    /** Letters may follow a number directly, as in {@code 1.0from}. */
    private void number() {
        int integer = endOfDigits(at);
        int end = charAt(integer) == '.' ? endOfDigits(integer + 1) : integer;
        if (charAt(end) == 'e' || charAt(end) == 'E') {
            int exponent = charAt(end + 1) == '+' || charAt(end + 1) == '-' ? end + 2 : end + 1;
            end = isDigit(charAt(exponent)) ? endOfDigits(exponent) : end;
        }
        boolean isFraction = charAt(at - 1) == '.' && !followsQualifier();
        if (end == integer && !isFraction && isNamePart(charAt(end)) && follows(LexicalRule.DIGITS_BEGIN_NAMES)) {
            word();
        } else {
            add(Kind.NUMBER, end);
        }
    }

    /** Returns whether the last token, a dot, is attached to a name. */
    private boolean followsQualifier() {
        SqlTokens before = tokens(size);
        return before.isName(size - 2) && before.touchesNext(size - 2);
    }

    private void string(int quote, boolean isEscapeString) {
        if (isEscapeString) {
            lastEscapeString = size;
        }
        add(Kind.STRING, endOfQuoted(quote, '\''));
    }

    private void quotedName(char quote) {
        int end = endOfQuoted(at, quote);
        if (end == NONE && isGuess) {
            symbol(quote);
        } else {
            add(
                    quote == '"' && follows(LexicalRule.DOUBLE_QUOTED_STRINGS) ? Kind.NAME_OR_STRING : Kind.QUOTED_NAME,
                    end);
        }
    }

    /** Returns the offset after the closing quote, or {@link #NONE}. Two backslashes move the end in no mode, so only one before a quote asks for it. */
    private int endOfQuoted(int opening, char quote) {
        int next = opening + 1;
        while (next < length) {
            char each = sql.charAt(next++);
            if (each == quote) {
                if (isGuess || charAt(next) != quote) {
                    return next;
                }
                next++;
            } else if (each == '\\' && (charAt(next) == '\\' || (charAt(next) == quote && escapes(opening, quote)))) {
                next++;
            }
        }
        return NONE;
    }

    private boolean escapes(int opening, char quote) {
        if (quote == '\'') {
            return lastEscapeString == size || (opening == at && follows(LexicalRule.BACKSLASH_ESCAPES));
        }
        return quote == '"'
                && follows(LexicalRule.DOUBLE_QUOTED_STRINGS)
                && follows(LexicalRule.BACKSLASH_ESCAPES)
                && !follows(LexicalRule.ANSI_QUOTES);
    }

    private void bracketName() {
        int end = after("]", at + 1);
        while (charAt(end) == ']' && follows(LexicalRule.DOUBLED_BRACKETS)) {
            end = after("]", end + 1);
        }
        add(Kind.QUOTED_NAME, end);
    }

    /** A tag has no dollar sign, so the search for its repetition compares each character at most twice. */
    private void dollarQuoted() {
        int tagEnd = at + 1;
        if (isLetter(charAt(tagEnd)) && follows(LexicalRule.DOLLAR_TAGS)) {
            while (isLetter(charAt(tagEnd)) || isDigit(charAt(tagEnd))) {
                tagEnd++;
            }
        }
        if (charAt(tagEnd) == '$') {
            add(Kind.STRING, after(sql.substring(at, tagEnd + 1), tagEnd + 1));
        } else {
            symbol('$');
        }
    }

    private boolean beginsLineComment(char first, char second) {
        return switch (first) {
            case '-' -> second == '-' && (isAsciiSpace(charAt(at + 2)) || !follows(LexicalRule.DASHES_NEED_SPACE));
            case '/' -> second == '/' && follows(LexicalRule.SLASH_COMMENTS);
            case '#' -> follows(LexicalRule.HASH_COMMENTS);
            default -> false;
        };
    }

    private void lineComment() {
        while (at < length
                && charAt(at) != '\n'
                && (charAt(at) != '\r' || charAt(at + 1) == '\n' || !follows(LexicalRule.RETURN_ENDS_COMMENT))) {
            at++;
        }
    }

    private void blockComment() {
        int mark = charAt(at + 2) == 'M' ? at + 3 : at + 2;
        if (isInExecutableComment) {
            stop(Outcome.UNCERTAIN);
        } else if (charAt(mark) == '!' && follows(LexicalRule.EXECUTABLE_COMMENTS)) {
            executableComment(mark + 1);
        } else {
            skipComment(false);
        }
    }

    /** One pass takes all conditions for true or all for false, which covers every server only if they are the same. */
    private void executableComment(int afterMark) {
        int digits = endOfDigits(afterMark) - afterMark;
        String opening = sql.substring(at, digits < 5 ? afterMark : afterMark + Math.min(digits, 6));
        boolean isConditional = !opening.equals("/*!");
        if (isConditional && condition.isEmpty()) {
            condition = opening;
        }
        if (isConditional && !condition.equals(opening)) {
            stop(Outcome.UNCERTAIN);
        } else if (isConditional && !follows(LexicalRule.CONDITIONS_HOLD)) {
            skipComment(true);
        } else {
            isInExecutableComment = true;
            at += opening.length();
        }
    }

    /** @param isExecutable servers disagree on whether such a comment can contain another */
    private void skipComment(boolean isExecutable) {
        int depth = 1;
        at += 2;
        while (depth > 0 && at < length) {
            char each = sql.charAt(at++);
            if (each == '*' && charAt(at) == '/') {
                depth--;
                at++;
            } else if (each == '/' && charAt(at) == '*' && isExecutable) {
                stop(Outcome.UNCERTAIN);
                return;
            } else if (each == '/' && charAt(at) == '*' && follows(LexicalRule.NESTED_COMMENTS)) {
                depth++;
                at++;
            }
        }
        if (depth > 0 && !follows(LexicalRule.OPEN_COMMENTS)) {
            stop(Outcome.REJECTED);
        }
    }

    /** Outside quotes, a backslash is valid only in MySQL's {@code \N}. That rules out a mode for nearly all texts whose strings depend on it. */
    private void symbol(char symbol) {
        boolean closes = symbol == ')' || symbol == ']';
        if (closes && open != NONE && sql.charAt(data[open * WIDTH]) == (symbol == ')' ? '(' : '[')) {
            closeInnermost(size - open);
        } else if (!isGuess && (closes || (symbol == '\\' && charAt(at + 1) != 'N'))) {
            stop(Outcome.REJECTED);
            return;
        }
        boolean opens = symbol == '(' || symbol == '[';
        append(SqlTokens.pack(Kind.SYMBOL, opens ? open + 1 : 0));
        at++;
        if (opens) {
            open = size - 1;
        } else if (symbol == ';' && open == NONE && askedRules != 0) {
            disputedStatements = size;
        }
    }

    private void closeInnermost(int distance) {
        int slot = open * WIDTH + 1;
        open = SqlTokens.extentOf(data[slot]) - 1;
        data[slot] = SqlTokens.pack(Kind.SYMBOL, distance);
    }

    /** @param end {@link #NONE} if the token is not terminated */
    private void add(Kind kind, int end) {
        if (end == NONE) {
            stop(Outcome.REJECTED);
        } else {
            append(SqlTokens.pack(kind, end - at));
            at = end;
        }
    }

    private void append(int packed) {
        if (size * WIDTH == data.length) {
            data = Arrays.copyOf(data, data.length * 2);
        }
        data[size * WIDTH] = at;
        data[size * WIDTH + 1] = packed;
        size++;
    }

    /** Returns the offset after the next occurrence of a delimiter, or {@link #NONE}. */
    private int after(String delimiter, int from) {
        int found = sql.indexOf(delimiter, from);
        return found < 0 ? NONE : found + delimiter.length();
    }

    private int endOfDigits(int start) {
        int end = start;
        while (isDigit(charAt(end))) {
            end++;
        }
        return end;
    }

    private boolean isWord(int start, int end, String word) {
        return end - start == word.length() && sql.regionMatches(true, start, word, 0, word.length());
    }

    private boolean isNamePart(char each) {
        return isLetter(each) || isDigit(each) || each == '$' || (each == '#' && follows(LexicalRule.HASH_IN_NAMES));
    }

    private boolean isLetter(char each) {
        return (each >= 'a' && each <= 'z')
                || (each >= 'A' && each <= 'Z')
                || each == '_'
                || (each > 127 && !isSpace(each));
    }

    private boolean isSpace(char each) {
        return isAsciiSpace(each) || (each > 127 && Character.isSpaceChar(each) && follows(LexicalRule.UNICODE_SPACES));
    }

    /** Includes the control characters, which a database either skips or rejects. */
    private static boolean isAsciiSpace(char each) {
        return each <= ' ' || each == 127;
    }

    private static boolean isDigit(char each) {
        return each >= '0' && each <= '9';
    }

    private char charAt(int offset) {
        return offset >= 0 && offset < length ? sql.charAt(offset) : '\0';
    }
}
