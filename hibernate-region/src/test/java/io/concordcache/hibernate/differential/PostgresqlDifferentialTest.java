package io.concordcache.hibernate.differential;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node is a member, and the other its client. */
@Tag("system")
@Tag("one-version")
class PostgresqlDifferentialTest extends DifferentialContract {
    private static final String ADDRESS =
            "127.54.0." + (1 + ProcessHandle.current().pid() % 250);
    private static final String ADMIN_URL = Database.POSTGRESQL.url(ADDRESS);

    @TempDir
    static Path directory;

    private int databases;

    @Override
    List<? extends CacheStore> startStores() throws IOException {
        Process server = new ProcessBuilder(Database.POSTGRESQL.command(ADDRESS, directory))
                .redirectError(directory.resolve("server.log").toFile())
                .start();
        closeLater(() -> {
            server.getOutputStream().close();
            assertThat(server.waitFor(1, TimeUnit.MINUTES)).isTrue();
        });
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> execute(ADMIN_URL, "select 1"));
        LocalCluster cluster = closeLater(LocalCluster.start(1));
        return List.of(
                cluster.store("m1"), closeLater(ClientStore.connect(ClientSettings.of("concord", cluster.members()))));
    }

    private static void execute(String url, String sql) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    String createDatabase() {
        String name = "db" + databases++;
        execute(ADMIN_URL, "create database " + name);
        return ADMIN_URL.replace("/postgres?", "/" + name + "?");
    }

    private static SessionFactory open(CacheStore store, String url) {
        return new Databases()
                .open(
                        Map.of("hibernate.cache.concord.store", store, "hibernate.connection.url", url),
                        AssociationEntities.Forum.class);
    }

    private static Object find(SessionFactory factory) {
        return factory.fromSession(session -> session.find(AssociationEntities.Forum.class, 1L));
    }

    @Test
    void twoUrlsOfOneDatabaseShareValuesButTwoDatabasesDoNot() {
        String url = createDatabase();
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                SessionFactory first = open(store, url);
                SessionFactory other = open(store, createDatabase())) {
            execute(
                    url,
                    "create user reader; grant select on Forum to reader; insert into Forum (id, amount) values (1, 1)");
            assertThat(find(first)).isNotNull();
            assertThat(find(other)).isNull();
            try (SessionFactory sameDatabase =
                    open(store, url.replace(ADDRESS, ADDRESS + ":5432").replace("user=stress", "user=reader"))) {
                assertThat(selects(
                                sameDatabase,
                                () -> assertThat(find(sameDatabase)).isNotNull()))
                        .isZero();
            }
        }
    }
}
