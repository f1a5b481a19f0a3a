package io.concordcache.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Two applications in separate JVMs, on one database, share the second-level cache as clients of one server. */
@Tag("slow")
class HibernateProcessesTest {
    private Process database;
    private String url;

    /** In its own JVM, because H2 reads its bind address only once, and an earlier test may have loaded H2. */
    @BeforeEach
    void startDatabase() throws IOException {
        database = new ProcessBuilder(Jvm.command(
                        "-Dh2.bindAddress=127.0.0.1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "org.h2.tools.Server",
                        "-tcp",
                        "-tcpPort",
                        "0",
                        "-ifNotExists"))
                .start();
        String status = String.valueOf(database.inputReader(UTF_8).readLine());
        Matcher port = Pattern.compile("tcp://\\S+:(\\d+)").matcher(status);
        assertThat(port.find()).as("a port in H2's status: %s", status).isTrue();
        url = "jdbc:h2:tcp://127.0.0.1:" + port.group(1) + "/mem:shop;DB_CLOSE_DELAY=-1";
        Customers.populate(new DriverManagerDataSource(url, "sa", ""), "Ann");
    }

    @AfterEach
    void stopDatabase() {
        database.destroyForcibly().onExit().join();
    }

    @Test
    void concordServesEachApplicationTheOthersCommit(@TempDir Path directory) throws IOException {
        try (Server server = new Server(directory.resolve("store"));
                CustomersProcess first = start(server, directory.resolve("first.log"));
                CustomersProcess second = start(server, directory.resolve("second.log"))) {
            assertThat(second.find()).isEqualTo("Ann, hits 0, statements 1");
            // Unlike a commit, a load is cached on a best-effort basis.
            await().untilAsserted(() -> assertThat(second.find()).isEqualTo("Ann, hits 1, statements 0"));

            first.rename("Bea");
            assertThat(second.find()).isEqualTo("Bea, hits 1, statements 0");
            assertThat(first.find()).isEqualTo("Bea, hits 1, statements 0");

            second.rename("Cyd");
            assertThat(first.find()).isEqualTo("Cyd, hits 1, statements 0");

            CacheStore store = server.store();
            long region = store.cache("hibernate:" + Customers.Customer.class.getName())
                    .id();
            store.execute(new Command.Clear(region));
            assertThat(first.find()).isEqualTo("Cyd, hits 0, statements 1");
        }
    }

    private CustomersProcess start(Server server, Path log) throws IOException {
        return new CustomersProcess(
                log,
                "concord.servers=" + server.address(),
                Customers.NO_READ_TIMEOUT,
                "concord.hibernate.await-unlock=true", // otherwise the other JVM can miss just after a commit
                "spring.datasource.url=" + url,
                "spring.datasource.username=sa");
    }
}
