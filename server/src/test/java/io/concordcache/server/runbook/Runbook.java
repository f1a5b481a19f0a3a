package io.concordcache.server.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The text of docs/operations.md. */
final class Runbook {
    private static final Path PAGE = Path.of("..", "docs", "operations.md");

    /** Sections that describe no procedure. */
    private static final Set<String> REFERENCE = Set.of("Precedence", "Sizing", "Failover time", "Snapshots", "Files");

    /** Headings whose procedures are their subsections or the rows of their tables. */
    private static final Set<String> GROUPS = Set.of(
            "Restarting",
            "Changing members",
            "Scaling automatically",
            "Managing shards",
            "Shard errors",
            "What a failure does",
            "When something is wrong");

    private Runbook() {}

    static String text() {
        try {
            return Files.readString(PAGE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the items that need a test: the heading of each procedure, and the first cell of each table row. */
    static List<String> items(String page) {
        List<String> items = new ArrayList<>();
        String section = "";
        boolean inTableBody = false;
        for (String line : page.lines().toList()) {
            if (line.startsWith("##")) {
                section = line.replaceFirst("#+", "").strip();
                if (!REFERENCE.contains(section) && !GROUPS.contains(section)) {
                    items.add(section);
                }
            } else if (inTableBody && line.startsWith("|") && !REFERENCE.contains(section)) {
                items.add(line.split("\\|", -1)[1].strip());
            }
            inTableBody = line.startsWith("|---") || (inTableBody && line.startsWith("|"));
        }
        return items;
    }

    /** Returns a message after checking that the page quotes it. */
    static String quoted(String message) {
        assertThat(text()).as("docs/operations.md").contains('"' + message + '"');
        return message;
    }
}
