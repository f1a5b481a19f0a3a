package io.concordcache.benchmarks;

import io.concordcache.benchmarks.ReportElement.Table;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table of figures. {@code benchmarks/figures} stores one per file, and {@code docs/performance.md} shows them.
 *
 * @param command the command that reproduces the figures
 */
public record FigureTable(String date, String machine, String command, List<Figure> figures) {
    private static final int DIGITS = 4;
    private static final String HEAD = "row\tcolumn\tvalue\tunit";

    /** The unit of a number. */
    public enum Unit {
        NANOSECONDS("ns"),
        PER_SECOND("/s"),
        BYTES("B"),
        TIMES("×"),
        COUNT("#"),
        NUMBER("1");

        private final String symbol;

        Unit(String symbol) {
            this.symbol = symbol;
        }

        String text(double value) {
            return switch (this) {
                case NANOSECONDS -> FigureFormatter.time(value);
                case PER_SECOND -> FigureFormatter.rate(value);
                case BYTES -> FigureFormatter.whole(value) + " B";
                case TIMES -> FigureFormatter.digits(value) + "×";
                case COUNT -> FigureFormatter.whole(value);
                case NUMBER -> value == Math.rint(value) ? FigureFormatter.plain(value) : FigureFormatter.digits(value);
            };
        }

        private static Unit of(String symbol) {
            return Arrays.stream(values())
                    .filter(unit -> unit.symbol.equals(symbol))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no such unit: " + symbol));
        }
    }

    /** One value. Several values for the same cell are shown as a range. */
    public record Figure(String row, String column, double value, Unit unit) {}

    /** Creates a sheet with today's date and this machine's description. */
    public static FigureTable now(String command, List<Figure> figures) {
        String jdk = Runtime.version().toString().replaceFirst("[+-].*", "");
        return new FigureTable(
                LocalDate.now(ZoneId.systemDefault()).toString(),
                MachineInfo.describe() + ", JDK " + jdk,
                command,
                figures);
    }

    /** Returns the file content: three comment lines, then tab-separated figures. */
    public String toText() {
        return Stream.concat(
                        Stream.of("# " + date, "# " + machine, "# " + command, HEAD),
                        figures.stream()
                                .map(figure -> String.join(
                                        "\t",
                                        figure.row(),
                                        figure.column(),
                                        rounded(figure.value()),
                                        figure.unit().symbol)))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String rounded(double value) {
        return new BigDecimal(value)
                .round(new MathContext(DIGITS))
                .stripTrailingZeros()
                .toPlainString();
    }

    static FigureTable ofText(String text) {
        List<String> lines = text.lines().toList();
        if (lines.size() < 4 || !lines.get(3).equals(HEAD)) {
            throw new IllegalArgumentException("invalid figures file: its fourth line is not '" + HEAD + "'");
        }
        List<String> about = lines.stream()
                .limit(3)
                .map(line -> line.replaceFirst("^# ", ""))
                .toList();
        List<Figure> figures = new ArrayList<>();
        for (String line : lines.subList(4, lines.size())) {
            String[] parts = line.split("\t", -1);
            if (parts.length != 4) {
                throw new IllegalArgumentException("expected row, column, value and unit: " + line);
            }
            figures.add(new Figure(parts[0], parts[1], Double.parseDouble(parts[2]), Unit.of(parts[3])));
        }
        return new FigureTable(about.get(0), about.get(1), about.get(2), figures);
    }

    /** Renders a table with rows and columns in order of first appearance. */
    public String toMarkdown() {
        List<String> columns = figures.stream().map(Figure::column).distinct().toList();
        return new Table(
                        Stream.concat(Stream.of(""), columns.stream()).toList(),
                        figures.stream()
                                .map(Figure::row)
                                .distinct()
                                .map(row -> Stream.concat(
                                                Stream.of(row), columns.stream().map(column -> cell(row, column)))
                                        .toList())
                                .toList())
                .toMarkdown();
    }

    private String cell(String row, String column) {
        return figures.stream()
                .filter(figure -> figure.row().equals(row) && figure.column().equals(column))
                .sorted((one, other) -> Double.compare(one.value(), other.value()))
                .map(figure -> figure.unit().text(figure.value()))
                .reduce((least, next) -> least.replaceFirst(" to .*", "") + " to " + next)
                .orElse("");
    }
}
