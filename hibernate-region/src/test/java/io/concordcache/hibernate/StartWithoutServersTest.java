package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a session factory on a real client whose server starts late, stops, and restarts empty. */
@Tag("slow")
@Timeout(120)
@WithoutReadTimeout
class StartWithoutServersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static String name(SessionFactory factory) {
        return factory.fromSession(session -> session.find(Item.class, 1L).name);
    }

    private static void rename(SessionFactory factory, String name) {
        factory.inTransaction(session -> session.find(Item.class, 1L).name = name);
    }

    /** A further write acquires the lock again, but only for its own key. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitInvalidatesAlthoughARestartLostItsLock(boolean writesAgain) throws IOException {
        Databases database = new Databases();
        List<Member> servers = LocalCluster.freeMembers("m1");
        LocalCluster first = LocalCluster.start(servers);
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", servers));
                SessionFactory writer = database.open(Map.of("hibernate.cache.concord.store", client), Item.class);
                StatelessSession session = writer.openStatelessSession()) {
            try (first) {
                writer.inTransaction(
                        other -> List.of(new Item(1, "old"), new Item(2, "old")).forEach(other::persist));
                session.beginTransaction();
                session.update(new Item(1, "new"));
            }
            try (LocalCluster restarted = LocalCluster.start(servers);
                    SessionFactory reader =
                            database.open(Map.of("hibernate.cache.concord.store", restarted.store("m1")), Item.class)) {
                await().atMost(PATIENCE).until(() -> Databases.selects(reader, () -> name(reader)) == 0);
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> !client.caches().isEmpty());

                if (writesAgain) {
                    session.update(new Item(2, "new"));
                }
                session.getTransaction().commit();

                assertThat(name(reader)).isEqualTo("new");
            }
        }
    }

    @Test
    void readsTheDatabaseUntilTheServerIsUp() throws IOException {
        Databases database = new Databases();
        try (SessionFactory uncached = database.open(
                Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false"),
                Item.class)) {
            uncached.inTransaction(session -> session.persist(new Item(1, "name 0")));
        }
        List<Member> servers = LocalCluster.freeMembers("m1");
        String uri =
                "concord://127.0.0.1:" + servers.get(0).port() + "?start-without-servers=true&operation-timeout=1s";
        try (SessionFactory factory = database.open(Map.of("hibernate.cache.concord.uri", uri), Item.class)) {
            for (int round = 0; round < 2; round++) {
                String before = "name " + round;
                String after = "name " + (round + 1);
                assertThat(name(factory)).isEqualTo(before);
                assertThatThrownBy(() -> rename(factory, "refused")).hasStackTraceContaining("must be rolled back");
                assertThat(name(factory)).isEqualTo(before);
                try (LocalCluster cluster = LocalCluster.start(servers)) {
                    await().atMost(PATIENCE).until(() -> Databases.selects(factory, () -> name(factory)) == 0);
                    assertThat(cluster.store("m1").cache("hibernate:" + Item.class.getName()))
                            .isNotNull();
                    await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> rename(factory, after));
                    assertThat(name(factory)).isEqualTo(after);
                }
            }
        }
    }
}
