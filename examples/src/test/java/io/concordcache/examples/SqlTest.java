package io.concordcache.examples;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.SqlChanges;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.time.Duration;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

    /** Runs the code of docs/sql-changes.md. */
    @Test
    @Tag("system")
    @Tag("long")
    void aJobExportsTheScriptsAndAwaitsItsChange(@TempDir Path directory) throws IOException, InterruptedException {
        try (TemporaryPostgres postgres = new TemporaryPostgres(requireNonNull(TemporaryPostgres.findPrograms()));
                SessionFactory entityManagerFactory = new Configuration()
                        .addAnnotatedClass(Country.class)
                        .setProperty("hibernate.cache.region.factory_class", "concord")
                        .setProperty("hibernate.cache.concord.sql-changes", "all")
                        .setProperty("hibernate.hbm2ddl.auto", "update")
                        .setProperty("hibernate.connection.url", postgres.start())
                        .buildSessionFactory()) {
            SqlChanges changes = SqlChanges.of(entityManagerFactory);
            Files.writeString(directory.resolve("R__concord_triggers.sql"), changes.installScript());
            Files.writeString(directory.resolve("remove-concord-triggers.sql"), changes.removalScript());
            assertThat(directory.resolve("R__concord_triggers.sql")).content().contains("concord_record_change");
            assertThat(directory.resolve("remove-concord-triggers.sql"))
                    .content()
                    .containsIgnoringCase("drop");

            entityManagerFactory.inTransaction(session -> session.persist(new Country("nl", "Holland")));
            changes.awaitVisible();
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                entityManagerFactory.inTransaction(session -> session.find(Country.class, "nl"));
                return entityManagerFactory.getCache().contains(Country.class, "nl");
            });
            entityManagerFactory.inTransaction(session -> session.doWork(connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute("update Country set name = 'Netherlands'");
                }
            }));

            SqlChanges.of(entityManagerFactory).awaitVisible();
            entityManagerFactory.inTransaction(session ->
                    assertThat(session.find(Country.class, "nl").name).isEqualTo("Netherlands"));
        }
    }
}
