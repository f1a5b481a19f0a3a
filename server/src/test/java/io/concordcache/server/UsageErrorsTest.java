package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the messages for invalid command lines. */
class UsageErrorsTest {
    private static String errorOf(String... arguments) {
        StringWriter err = new StringWriter();
        assertThat(Main.commandLine().setErr(new PrintWriter(err, true)).execute(arguments))
                .isEqualTo(2);
        return err.toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "server --xyz | Unknown option: '--xyz' | concord server",
                "server --durabilty disk | --durability | concord server",
                "server --durability fsnc | durability = 'fsnc' | concord server",
                "cache create x --ttl 5 | is not a valid duration | concord cache create",
                "get | Missing required parameter | concord get",
                "staus | concord status | concord"
            })
    void printsTheErrorAndAHint(String line, String error, String command) {
        String printed = errorOf(line.split(" "));

        assertThat(printed).startsWith("concord: ").contains(error, "'" + command + " --help'");
        assertThat(printed.lines()).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void listsTheCommandsIfNoneIsGiven() {
        assertThat(errorOf()).contains("Commands:", "status");
        assertThat(errorOf("cache")).contains("Commands:", "describe");
    }
}
