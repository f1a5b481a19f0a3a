package io.concordcache.raft.config;

import java.util.HexFormat;

/** Formats untrusted text for messages: on one line, quoted and truncated. */
final class MessageText {
    private static final int LONGEST = 120;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private MessageText() {}

    static String quote(String text) {
        return "'" + shorten(text) + "'";
    }

    /** As {@link #quote}, without the quotes. */
    static String shorten(String text) {
        StringBuilder out = new StringBuilder();
        text.codePoints().limit(LONGEST).forEach(c -> out.append(escape(c)));
        return out.append(text.codePointCount(0, text.length()) > LONGEST ? "…" : "")
                .toString();
    }

    /** Escapes the text to one line without truncating it. */
    static String line(String text) {
        StringBuilder out = new StringBuilder();
        text.codePoints().forEach(c -> out.append(escape(c)));
        return out.toString();
    }

    /** Returns the character, or its escape if it could break or disguise a log line. */
    static String escape(int codePoint) {
        return switch (codePoint) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default ->
                isUnsafe(codePoint) || (Character.isSpaceChar(codePoint) && !Character.isWhitespace(codePoint))
                        ? "\\u" + HEX.toHexDigits(codePoint, 4)
                        : Character.toString(codePoint);
        };
    }

    /** Returns whether this is a control character, a line or paragraph separator, or an unpaired surrogate. */
    static boolean isUnsafe(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                true;
            default -> false;
        };
    }
}
