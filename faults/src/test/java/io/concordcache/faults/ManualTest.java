package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.concordcache.faults.operator.OperatorCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the commands in docs/faults.md parse. */
class ManualTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^faults/run ([^#\n]*)");

    @Test
    void eachDocumentedCommandParses() throws IOException {
        Path page = Path.of("").toAbsolutePath().getParent().resolve("docs/faults.md");
        List<String> commands = COMMAND.matcher(Files.readString(page))
                .results()
                .map(found -> found.group(1).strip())
                .toList();
        assertThat(commands)
                .hasSizeGreaterThan(3)
                .allSatisfy(options ->
                        assertThatCode(() -> parse(options.split(" +"))).doesNotThrowAnyException());
    }

    private static void parse(String... options) {
        if (List.of(options).contains("--operator")) {
            OperatorCommand.parse(options);
        } else {
            new Main().parse(options);
        }
    }
}
