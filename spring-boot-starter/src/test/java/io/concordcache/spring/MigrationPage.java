package io.concordcache.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The properties that docs/migration.md shows. */
public final class MigrationPage {
    private MigrationPage() {}

    /** Returns the lines of a block of properties after a heading, numbered from 0. */
    public static String[] properties(String heading, int block) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "migration.md"));
        return Pattern.compile("```properties\n(.*?)```", Pattern.DOTALL)
                .matcher(page.substring(page.indexOf("## " + heading)))
                .results()
                .toList()
                .get(block)
                .group(1)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toArray(String[]::new);
    }
}
