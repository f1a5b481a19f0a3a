package io.concordcache.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates the tables of {@code docs/benchmarks.md}, the README's {@link Summary} and a chart from the files in
 * {@code benchmarks/figures}. Each table is enclosed by two comments, the first of which names its file; the surrounding
 * text is handwritten.
 */
final class Page {
    private static final Pattern TABLE =
            Pattern.compile("(<!-- figures: ([\\w-]+) -->\n).*?(<!-- end of figures -->\n)", Pattern.DOTALL);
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
        Path readme = root.resolve("README.md");
        files.put(readme, summarized(Files.readString(readme), sheets));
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

    /** Returns the page with its tables replaced. The page must show each sheet, or at least link to its file. */
    static String written(String page, Map<String, FigureTable> sheets) {
        String written = replaced(page, name -> table(name, sheets));
        for (String name : sheets.keySet()) {
            if (!written.contains(link(name))) {
                throw new IllegalArgumentException("the page has no marker or link for the figures '" + name + "'");
            }
        }
        return written;
    }

    /** Returns the README with its one table replaced. */
    static String summarized(String readme, Map<String, FigureTable> sheets) {
        return replaced(readme, _ -> Summary.ofReadme(sheets).toMarkdown() + "\n");
    }

    private static String replaced(String page, UnaryOperator<String> contentByName) {
        return TABLE.matcher(page)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) + contentByName.apply(found.group(2)) + found.group(3)));
    }

    private static String table(String name, Map<String, FigureTable> sheets) {
        FigureTable sheet = sheets.get(name);
        if (sheet == null) {
            throw new IllegalArgumentException("there are no figures '" + name + "'");
        }
        Excerpt excerpt = Excerpt.BY_SHEET.get(name);
        String table = excerpt == null
                ? sheet.toMarkdown() + "\n> "
                : excerpt.of(sheet).toMarkdown() + "\n> Excerpt from ";
        return table + link(name) + ", " + sheet.date() + ", `" + sheet.command() + "`\n";
    }

    private static String link(String name) {
        return "[" + name + ENDING + "](../benchmarks/figures/" + name + ENDING + ")";
    }
}
