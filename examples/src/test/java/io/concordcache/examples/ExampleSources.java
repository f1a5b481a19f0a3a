package io.concordcache.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The source files from which the manual and the Javadoc must take their snippets. */
final class ExampleSources {
    private final List<List<String>> sources = new ArrayList<>();

    /** Reads the Java, XML and Gradle files in these directories of the root, except for the build's output. */
    ExampleSources(Path root, List<String> directories) throws IOException {
        for (String directory : directories) {
            try (Stream<Path> files = Files.walk(root.resolve(directory))) {
                for (Path path : files.toList()) {
                    if (path.toString().matches(".*\\.(java|xml|kts)")
                            && !root.relativize(path).toString().contains("target")) {
                        sources.add(lines(Files.readString(path)).lines().toList());
                    }
                }
            }
        }
    }

    /** Strips indentation and blank lines, so that only the code is compared. */
    static String lines(String text) {
        return String.join(
                "\n",
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList());
    }

    /** Returns the lines of a code block, except comments that begin with an ellipsis and stand for omitted code. */
    static List<String> snippet(String block) {
        return lines(block).lines().filter(line -> !line.startsWith("// ...")).toList();
    }

    /** Returns whether one file contains all lines of the snippet in order, possibly with others in between. */
    boolean contains(List<String> snippet) {
        return sources.stream().anyMatch(source -> has(source, snippet));
    }

    private static boolean has(List<String> source, List<String> snippet) {
        int next = 0;
        for (String line : source) {
            if (next < snippet.size() && line.equals(snippet.get(next))) {
                next++;
            }
        }
        return next == snippet.size();
    }
}
