package io.concordcache.raft.access;

import java.util.HexFormat;

/** Escapes untrusted text for a log line. */
public final class LogEscaper {
    private static final int LONGEST = 500;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private LogEscaper() {}

    /** Escapes characters that could break or disguise a line or close a quotation, and truncates long text. */
    public static String escape(String text) {
        StringBuilder out = new StringBuilder();
        text.codePoints().limit(LONGEST).forEach(c -> append(out, c));
        return text.codePointCount(0, text.length()) > LONGEST ? out.append('…').toString() : out.toString();
    }

    private static void append(StringBuilder out, int c) {
        switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE ->
                out.append("\\u").append(HEX.toHexDigits(c, Character.isBmpCodePoint(c) ? 4 : 5));
            default -> {
                if (c == '"' || c == '\\') {
                    out.append('\\');
                }
                out.appendCodePoint(c);
            }
        }
    }
}
