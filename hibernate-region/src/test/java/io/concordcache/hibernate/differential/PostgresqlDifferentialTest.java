package io.concordcache.hibernate.differential;

import static io.concordcache.hibernate.Databases.selects;
import static io.concordcache.hibernate.PostgresqlServer.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One node is a member, and the other its client. Some writes bypass both. */
@Tag("system")
@Tag("sampled")
class PostgresqlDifferentialTest extends DifferentialContract {

    private PostgresqlServer server;

    @Override
    List<? extends CacheStore> startStores() throws IOException {
        server = SharedServers.takePostgresql();
        LocalCluster cluster = closeLater(LocalCluster.start(1));
        return List.of(
                cluster.store("m1"), closeLater(ClientStore.connect(ClientSettings.of("concord", cluster.members()))));
    }

    @Override
    Stream<Model> selectedModels() {
        return share(2, 6);
    }

    @Override
    String createDatabase() {
        return server.createDatabase();
    }

    /** With this bound, polls are too rare to hide a missing lock of a write through the cache. */
    @Override
    Map<String, ?> settings(Model model) {
        return Map.of(RegionSettings.SQL_CHANGES_NAME, "all", "hibernate.cache.concord.max-staleness", "1m");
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
        // A later grant would change the fingerprint, and so clear the cache.
        execute(
                server.adminUrl(url),
                "create user reader; alter default privileges for role app grant select on tables to reader");
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                SessionFactory first = open(store, url);
                SessionFactory other = open(store, createDatabase())) {
            execute(url, "insert into Forum (id, amount) values (1, 1)");
            assertThat(find(first)).isNotNull();
            assertThat(find(other)).isNull();
            try (SessionFactory sameDatabase = open(
                    store,
                    url.replace(server.address(), server.address() + ":5432").replace("user=app", "user=reader"))) {
                assertThat(selects(
                                sameDatabase,
                                () -> assertThat(find(sameDatabase)).isNotNull()))
                        .isZero();
            }
        }
    }
}
