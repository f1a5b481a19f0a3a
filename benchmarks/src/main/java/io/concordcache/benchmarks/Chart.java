package io.concordcache.benchmarks;

import java.util.List;
import java.util.Locale;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * A line chart with a logarithmic y axis, rendered as SVG.
 *
 * @param ticks the ticks of the x axis, from left to right
 * @param show formats a y value
 */
public record Chart(String title, String xTitle, List<Tick> ticks, DoubleFunction<String> show, List<Line> lines) {
    private static final int WIDTH = 560;
    private static final int HEIGHT = 300;
    private static final int LEGEND_WIDTH = 150;
    private static final int LEFT = 70;
    private static final int RIGHT = 12;
    private static final int TOP = 10;
    private static final int BOTTOM = 44;

    /** A labelled position on the x axis. */
    public record Tick(double x, String label) {}

    /** A data point; y must be positive. */
    public record Point(double x, double y) {}

    /** A line, whose style is a list of the classes in {@code page.html}. */
    public record Line(String style, String name, List<Point> points) {}

    /** Returns whether any line has at least two points. */
    public boolean hasData() {
        return lines.stream().anyMatch(line -> line.points().size() > 1);
    }

    String toHtml() {
        return "<figure><figcaption>" + ReportElement.escaped(title) + "</figcaption><div class=legend>" + legend()
                + text(
                        "</div><svg viewBox=\"0 0 %s %s\" role=img aria-label=\"%s\">",
                        WIDTH, HEIGHT, ReportElement.escaped(title))
                + plot() + "</svg></figure>";
    }

    /** Returns an image file with the title, the legend and the report's style sheet. */
    public String toSvg() {
        String page = ReportRenderer.resource("page.html");
        StringBuilder svg = new StringBuilder(text(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 -24 %s %s' width='760' role='img' style='background: var(--back)'>",
                WIDTH + LEGEND_WIDTH, HEIGHT + 24));
        svg.append(page, page.indexOf("<style>"), page.indexOf("</head>"));
        svg.append(text(
                "<title>%1$s</title><text x='%2$s' y='-6' style='font-size: 13px; fill: var(--text)'>%1$s</text>",
                ReportElement.escaped(title), LEFT));
        int y = TOP;
        for (Line line : lines) {
            y += 20;
            svg.append(text(
                    "<g transform='translate(%s %s)'><polyline class='%s' points='0,0 24,0'/><text x='30' y='4'>%s</text></g>",
                    WIDTH, y, line.style(), ReportElement.escaped(line.name())));
        }
        return svg + plot() + "</svg>\n";
    }

    private String plot() {
        int low = (int) Math.floor(heights().min().orElse(0) + 1e-9);
        int high = Math.max(low + 1, (int) Math.ceil(heights().max().orElse(1) - 1e-9));
        StringBuilder svg = new StringBuilder();
        for (int decade = low; decade <= high; decade++) {
            double y = y(decade, low, high);
            svg.append(text(
                    "<line class='grid' x1='%s' x2='%s' y1='%s' y2='%s' /><text x='%s' y='%s' text-anchor='end'>%s</text>",
                    LEFT,
                    WIDTH - RIGHT,
                    y,
                    y,
                    LEFT - 6,
                    y + 4,
                    ReportElement.escaped(show.apply(Math.pow(10, decade)))));
        }
        for (Tick tick : ticks) {
            svg.append(text(
                    "<text x='%s' y='%s' text-anchor='middle'>%s</text>",
                    x(tick.x()), HEIGHT - BOTTOM + 18, ReportElement.escaped(tick.label())));
        }
        svg.append(text(
                "<text x='%s' y='%s' text-anchor='middle'>%s</text>",
                (LEFT + WIDTH - RIGHT) / 2, HEIGHT - 6, ReportElement.escaped(xTitle)));
        for (Line line : lines) {
            String points = line.points().stream()
                    .map(point -> text("%s,%s", x(point.x()), y(Math.log10(point.y()), low, high)))
                    .collect(Collectors.joining(" "));
            svg.append(text("<polyline class=\"%s\" points=\"%s\"/>", line.style(), points));
            for (Point point : line.points()) {
                svg.append(text(
                        "<circle class=\"%s\" cx='%s' cy='%s' r='3'><title>%s: %s</title></circle>",
                        line.style(),
                        x(point.x()),
                        y(Math.log10(point.y()), low, high),
                        ReportElement.escaped(line.name()),
                        ReportElement.escaped(show.apply(point.y()))));
            }
        }
        return svg.toString();
    }

    private String legend() {
        return lines.stream()
                .map(line -> text(
                        "<span><svg viewBox=\"0 0 24 8\" width=24 height=8><polyline class=\"%s\" points=\"0,4 24,4\"/>"
                                + "</svg> %s</span>",
                        line.style(), ReportElement.escaped(line.name())))
                .collect(Collectors.joining(" "));
    }

    private DoubleStream heights() {
        return lines.stream().flatMap(line -> line.points().stream()).mapToDouble(point -> Math.log10(point.y()));
    }

    private double x(double value) {
        double first = ticks.get(0).x();
        double last = ticks.get(ticks.size() - 1).x();
        return LEFT + 12 + (value - first) / Math.max(last - first, 1e-9) * (WIDTH - LEFT - RIGHT - 24);
    }

    private static double y(double log, int low, int high) {
        return TOP + (high - log) / (high - low) * (HEIGHT - TOP - BOTTOM);
    }

    /** Formats the arguments, with one decimal place for doubles. */
    private static String text(String format, Object... arguments) {
        Object[] shown = arguments.clone();
        for (int i = 0; i < shown.length; i++) {
            shown[i] = shown[i] instanceof Double number ? String.format(Locale.ROOT, "%.1f", number) : shown[i];
        }
        return String.format(Locale.ROOT, format, shown);
    }
}
