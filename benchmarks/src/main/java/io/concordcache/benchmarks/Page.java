package io.concordcache.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the tables of {@code docs/benchmarks.md}, and the excerpts and the chart that other pages show, from the
 * files in {@code benchmarks/figures}. Each table is enclosed by two comments, the first of which names its file or a
 * {@link Summary}; the surrounding text is handwritten. Machines and configurations are listed once, as numbered setups
 * to which the tables refer.
 */
final class Page {
    private static final Pattern TABLE =
            Pattern.compile("(<!-- figures: ([\\w-]+) -->\n).*?(<!-- end of figures -->\n)", Pattern.DOTALL);
    private static final Pattern SETUPS =
            Pattern.compile("(<!-- setups -->\n).*?(<!-- end of setups -->\n)", Pattern.DOTALL);
    private static final String ENDING = ".tsv";

    private Page() {}

    /** Takes the repository's root. */
    public static void main(String[] arguments) throws IOException {
        for (Map.Entry<Path, String> file : generated(Path.of(arguments[0])).entrySet()) {
            Files.writeString(file.getKey(), file.getValue());
        }
    }

    /** Returns each file that shows stored figures, with the content that it should have. */
    static Map<Path, String> generated(Path root) throws IOException {
        Map<String, FigureTable> sheets = read(root.resolve("benchmarks/figures"));
        Map<Path, String> files = new TreeMap<>();
        Path page = root.resolve("docs/benchmarks.md");
        files.put(page, written(Files.readString(page), sheets));
        for (Path excerpt : List.of(root.resolve("README.md"), root.resolve("docs/performance.md"))) {
            files.put(excerpt, excerpted(Files.readString(excerpt), sheets));
        }
        files.put(
                root.resolve("docs/img/cache-states.svg"),
                CacheStateChart.of(sheets).toSvg());
        return files;
    }

    static Map<String, FigureTable> read(Path folder) throws IOException {
        Map<String, FigureTable> sheets = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(ENDING)).toList()) {
                String name = file.getFileName().toString();
                sheets.put(
                        name.substring(0, name.length() - ENDING.length()), FigureTable.ofText(Files.readString(file)));
            }
        }
        return sheets;
    }

    /** Returns the page with its tables and setups replaced. Every sheet must have a marker in the page. */
    static String written(String page, Map<String, FigureTable> sheets) {
        for (String name : sheets.keySet()) {
            if (!page.contains("<!-- figures: " + name + " -->\n")) {
                throw new IllegalArgumentException("the page has no marker for the figures '" + name + "'");
            }
        }
        List<String> setups = sheets.values().stream()
                .flatMap(Page::setupsOf)
                .distinct()
                .sorted(String.CASE_INSENSITIVE_ORDER)
                .toList();
        return withSetups(replaced(page, sheets, sheet -> content(sheet, setups)), setups);
    }

    /** Like {@link #written}, for a page that shows only some tables, and not how they were measured. */
    static String excerpted(String page, Map<String, FigureTable> sheets) {
        return replaced(page, sheets, sheet -> sheet.toMarkdown() + "\n");
    }

    private static String replaced(
            String page, Map<String, FigureTable> sheets, Function<FigureTable, String> content) {
        return TABLE.matcher(page).replaceAll(found -> {
            String name = found.group(2);
            Summary summary = Summary.BY_MARKER.get(name);
            FigureTable sheet = summary != null ? summary.of(sheets) : sheets.get(name);
            if (sheet == null) {
                throw new IllegalArgumentException("there are no figures '" + name + "'");
            }
            return Matcher.quoteReplacement(found.group(1) + content.apply(sheet) + found.group(3));
        });
    }

    private static Stream<String> setupsOf(FigureTable sheet) {
        return Stream.concat(Stream.of(sheet.machine()), sheet.configurations().stream());
    }

    private static String content(FigureTable sheet, List<String> setups) {
        String numbers = setupsOf(sheet)
                .map(setup -> setups.indexOf(setup) + 1)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        return sheet.toMarkdown() + "\n> `" + sheet.command() + "`, " + sheet.date() + ", [setup](#setups) " + numbers
                + "\n";
    }

    private static String withSetups(String page, List<String> setups) {
        Matcher marker = SETUPS.matcher(page);
        if (!marker.find()) {
            throw new IllegalArgumentException("the page has no marker for the setups");
        }
        String list = setups.stream()
                .map(setup -> (setups.indexOf(setup) + 1) + ". " + setup + "\n")
                .collect(Collectors.joining());
        return page.substring(0, marker.end(1)) + list + page.substring(marker.start(2));
    }
}
