package io.concordcache.benchmarks;

import io.concordcache.benchmarks.ReportElement.Table;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A table of figures. {@code benchmarks/figures} stores one per file, and {@code docs/benchmarks.md} shows them.
 *
 * @param command the command that reproduces the figures
 * @param configurations one line for each system in a comparison, as it was configured for this measurement
 */
public record FigureTable(
        String date, String machine, String command, List<String> configurations, List<Figure> figures) {
    private static final int DIGITS = 4;
    private static final String HEAD = "row\tcolumn\tvalue\tunit";

    /** The unit of a number. */
    public enum Unit {
        NANOSECONDS("ns"),
        PER_SECOND("/s"),
        BYTES("B"),
        TIMES("×"),
        PERCENT("%"),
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
                case PERCENT -> Math.round(value) + " %";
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

    /** A limitation of a value, shown after it. */
    public enum Caveat {
        NONE(""),
        /** The rounds disagreed, or the warm-up did not finish. */
        UNSETTLED(" †"),
        /** There were too few samples for the percentile, so the value is their maximum. */
        MAXIMUM(" (max)");

        final String suffix;

        Caveat(String suffix) {
            this.suffix = suffix;
        }
    }

    /** One value. Several values for the same cell are shown as a range. */
    public record Figure(String row, String column, double value, Unit unit, Caveat caveat) {
        public Figure(String row, String column, double value, Unit unit) {
            this(row, column, value, unit, Caveat.NONE);
        }

        /** Marks this figure, unless it already has a caveat. */
        public Figure unsettledIf(boolean condition) {
            return condition && caveat == Caveat.NONE ? new Figure(row, column, value, unit, Caveat.UNSETTLED) : this;
        }

        String text() {
            return unit.text(value) + caveat.suffix;
        }

        private String toLine() {
            return String.join("\t", row, column, rounded(value), unit.symbol)
                    + (caveat == Caveat.NONE ? "" : "\t" + caveat);
        }

        private static Figure ofLine(String line) {
            String[] parts = line.split("\t", -1);
            if (parts.length != 4 && parts.length != 5) {
                throw new IllegalArgumentException("expected row, column, value and unit: " + line);
            }
            Caveat caveat = parts.length == 4 ? Caveat.NONE : Caveat.valueOf(parts[4]);
            return new Figure(parts[0], parts[1], Double.parseDouble(parts[2]), Unit.of(parts[3]), caveat);
        }
    }

    /** Creates a table of Concord alone, with today's date and this machine's description. */
    public static FigureTable now(String command, List<Figure> figures) {
        return now(command, List.of(), figures);
    }

    /** Creates a comparison with today's date and this machine's description. */
    public static FigureTable now(String command, List<String> configurations, List<Figure> figures) {
        String jdk = Runtime.version().toString().replaceFirst("[+-].*", "");
        return new FigureTable(
                LocalDate.now(ZoneId.systemDefault()).toString(),
                MachineInfo.describe() + ", JDK " + jdk,
                command,
                configurations,
                figures);
    }

    /** Returns the file content: date, machine, command and configurations as comments, then the figures. */
    public String toText() {
        List<String> lines = new ArrayList<>(List.of("# " + date, "# " + machine, "# " + command));
        configurations.forEach(configuration -> lines.add("# " + configuration));
        lines.add(HEAD);
        figures.forEach(figure -> lines.add(figure.toLine()));
        return String.join("\n", lines) + "\n";
    }

    private static String rounded(double value) {
        return new BigDecimal(value)
                .round(new MathContext(DIGITS))
                .stripTrailingZeros()
                .toPlainString();
    }

    static FigureTable ofText(String text) {
        List<String> lines = text.lines().toList();
        int head = lines.indexOf(HEAD);
        if (head < 3) {
            throw new IllegalArgumentException(
                    "invalid figures file: expected date, machine and command before '" + HEAD + "'");
        }
        List<String> about = lines.stream()
                .limit(head)
                .map(line -> line.replaceFirst("^# ", ""))
                .toList();
        List<Figure> figures =
                lines.stream().skip(head + 1L).map(Figure::ofLine).toList();
        return new FigureTable(about.get(0), about.get(1), about.get(2), about.subList(3, head), figures);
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
                .map(Figure::text)
                .reduce((least, next) -> least.replaceFirst(" to .*", "") + " to " + next)
                .orElse("");
    }
}
