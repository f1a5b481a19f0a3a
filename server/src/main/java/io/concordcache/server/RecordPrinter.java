package io.concordcache.server;

import com.google.gson.FormattingStyle;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints records as a table or as JSON (RFC 8259). */
final class RecordPrinter {
    enum Format {
        TABLE,
        JSON
    }

    private static final Gson GSON = new GsonBuilder()
            .serializeNulls()
            .disableHtmlEscaping()
            .setFormattingStyle(FormattingStyle.COMPACT.withSpaceAfterSeparators(true))
            .create();
    private static final Pattern SURROGATE = Pattern.compile("[\\x{D800}-\\x{DFFF}\\x{10000}-\\x{10FFFF}]");

    private final PrintWriter out;
    private final Format format;

    RecordPrinter(PrintWriter out, Format format) {
        this.out = out;
        this.format = format;
    }

    /** Builds a record from alternating names and values. Values are strings, numbers, booleans or null; in JSON also lists of records. */
    static Map<String, @Nullable Object> row(@Nullable Object... namesAndValues) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            row.put(String.valueOf(namesAndValues[i]), namesAndValues[i + 1]);
        }
        return row;
    }

    boolean isJson() {
        return format == Format.JSON;
    }

    /** Prints one record; as a table, one line per field. */
    void printRecord(Map<String, @Nullable Object> row) {
        if (format == Format.JSON) {
            out.println(json(row));
        } else {
            int width = row.keySet().stream().mapToInt(String::length).max().orElse(0);
            row.forEach((name, value) -> out.println(pad(name, width) + "  " + formatCell(value)));
        }
        out.flush();
    }

    /** Prints several records under a header; an empty table prints {@code none} instead. */
    void printRecords(List<Map<String, @Nullable Object>> rows, String none) {
        if (format == Format.JSON) {
            List<String> lines = rows.stream().map(RecordPrinter::json).toList();
            out.println(lines.isEmpty() ? "[]" : "[\n  " + String.join(",\n  ", lines) + "\n]");
        } else if (rows.isEmpty()) {
            out.println(none);
        } else {
            table(rows);
        }
        out.flush();
    }

    /** Prints several records that share some fields: a table shows those once below it, JSON in each record. */
    void printRecords(List<Map<String, @Nullable Object>> rows, String none, Map<String, @Nullable Object> shared) {
        if (format == Format.JSON) {
            rows.forEach(row -> row.putAll(shared));
            printRecords(rows, none);
        } else {
            printRecords(rows, none);
            out.println();
            printRecord(shared);
        }
    }

    void printBlankLine() {
        out.println();
    }

    private void table(List<Map<String, @Nullable Object>> rows) {
        List<String> names = List.copyOf(rows.get(0).keySet());
        List<List<String>> lines = new ArrayList<>();
        lines.add(names.stream()
                .map(name -> name.toUpperCase(java.util.Locale.ROOT))
                .toList());
        rows.forEach(row ->
                lines.add(row.values().stream().map(RecordPrinter::formatCell).toList()));
        for (List<String> line : lines) {
            StringBuilder text = new StringBuilder();
            for (int column = 0; column < names.size(); column++) {
                int at = column;
                int width = lines.stream()
                        .mapToInt(each -> each.get(at).length())
                        .max()
                        .orElse(0);
                text.append(pad(line.get(column), width)).append("  ");
            }
            out.println(text.toString().stripTrailing());
        }
    }

    private static String pad(String text, int width) {
        return text + " ".repeat(width - text.length());
    }

    private static String formatCell(@Nullable Object value) {
        return value == null ? "-" : value.toString();
    }

    /** Returns the text as a JSON string. */
    static String quote(String text) {
        return json(text);
    }

    /** Escapes surrogates, which Gson does not: an unpaired one cannot be encoded, and would be printed as '?'. */
    private static String json(Object value) {
        return SURROGATE
                .matcher(GSON.toJson(value))
                .replaceAll(match -> match.group()
                        .chars()
                        .mapToObj(c -> "\\\\u" + HexFormat.of().toHexDigits(c, 4))
                        .collect(Collectors.joining()));
    }
}
