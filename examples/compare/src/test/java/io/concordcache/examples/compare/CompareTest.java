package io.concordcache.examples.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompareTest {
    @Test
    void concordAnswersAsTheDatabaseDoesAndSavesTheStatements() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Compare.show(new PrintStream(printed, true, StandardCharsets.UTF_8));
        String output = printed.toString(StandardCharsets.UTF_8);

        assertThat(answers(output, "no cache")).startsWith("price 12", "size 1", "not found");
        assertThat(answers(output, "Ehcache")).startsWith("price 10  <- STALE", "size 0  <- STALE", "found  <- STALE");
        List<String> concord = answers(output, "Concord");
        assertThat(concord).startsWith("price 12", "size 1", "not found");
        assertThat(concord.getLast()).endsWith("with 0 wrong answers");
        assertThat(statements(output, "Concord")).isLessThan(statements(output, "Ehcache"));
    }

    private static double statements(String output, String cache) {
        return Double.parseDouble(answers(output, cache).getLast().replaceFirst(",.*", ""));
    }

    private static List<String> answers(String output, String cache) {
        return output.lines()
                .filter(line -> line.startsWith("  " + cache))
                .map(line -> line.replace(cache, "").strip())
                .toList();
    }
}
