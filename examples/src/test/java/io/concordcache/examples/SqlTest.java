package io.concordcache.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the example of changes by plain SQL. */
@Timeout(300)
class SqlTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

    @Test
    @Tag("system")
    @Tag("long")
    void anUpdateArrivesAtBothApplications() throws InterruptedException {
        int status = Sql.run(out, out, TemporaryPostgres.findPrograms());

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .containsSubsequence(
                        "A reads 10 from the cache",
                        "B reads 10 from the cache",
                        "A reads 12 from the cache",
                        "B reads 12 from the cache",
                        "A reads 15",
                        "B reads 15",
                        "B reads 20 from the database",
                        "A is healthy, and reports: SQL changes: ");
        assertThat(status).isZero();
    }

    @Test
    void saysWhatToDoWithoutPostgres() throws InterruptedException {
        assertThat(Sql.run(out, out, null)).isEqualTo(2);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("Install them", "jdbc:postgresql://");
    }
}
