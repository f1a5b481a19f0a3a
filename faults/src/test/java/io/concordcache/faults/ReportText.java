package io.concordcache.faults;

import java.util.Locale;

/** Formats names and numbers for reports. */
final class ReportText {
    private ReportText() {}

    /** {@code KILL_LEADER} as {@code kill-leader}. */
    static String lower(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Escapes HTML text and attribute values. */
    static String html(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
