package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The code blocks of {@code docs/frameworks.md}. */
final class Manual {
    private Manual() {}

    /** Returns the only block of a section that contains the text. */
    static String snippet(String heading, String text) throws IOException {
        String page = Files.readString(Path.of("../../docs/frameworks.md"));
        List<String> blocks = Stream.of(page.split("(?m)^##+ "))
                .filter(section -> section.startsWith(heading + "\n"))
                .flatMap(section -> Pattern.compile("(?s)```\\w+\n(.*?)```")
                        .matcher(section)
                        .results())
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .toList();
        assertThat(blocks).as("the blocks with '%s' under '%s'", text, heading).hasSize(1);
        return blocks.get(0);
    }

    static String persistenceUnit() throws IOException {
        return snippet("The persistence unit", "<persistence ");
    }

    /** Returns the MicroProfile Config properties, for a client of this server. */
    static String properties(String address) throws IOException {
        String servers = "a:7800,b:7800,c:7800";
        return snippet("Jakarta EE and Quarkus", servers).replace(servers, address);
    }
}
