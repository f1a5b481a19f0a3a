package io.concordcache.hibernate;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application of release 0.7.0, which ignores query guards, runs beside one of this release while their cluster is finalized. */
@Tag("system")
@WithoutReadTimeout
class FinalizedUpgradeTest {
    private final AtomicInteger writes = new AtomicInteger();

    private static String nameOf(SessionFactory factory, long id) {
        return factory.fromSession(
                session -> session.createSelectionQuery("select name from Item where id = :id", String.class)
                        .setParameter("id", id)
                        .setCacheable(true)
                        .getSingleResult());
    }

    private String rename(SessionFactory factory, long id) {
        String name = "name " + writes.incrementAndGet();
        factory.inTransaction(session -> session.find(Item.class, id).name = name);
        return name;
    }

    private static boolean isHit(SessionFactory factory) {
        return selects(factory, () -> nameOf(factory, 1)) == 0;
    }

    private static void awaitHit(SessionFactory factory) {
        await().pollInterval(Duration.ofMillis(5)).until(() -> isHit(factory));
    }

    private boolean survivesAnotherRow(SessionFactory factory) {
        awaitHit(factory);
        rename(factory, 2);
        return isHit(factory);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void neitherServesAStaleResultBeforeOrAfter(int members) throws Exception {
        String url = new Databases().url();
        Map<String, String> database = Map.of("hibernate.connection.url", url);
        try (PreviousRelease release = new PreviousRelease();
                LocalCluster cluster = LocalCluster.startUnfinalized(members);
                LogLines log = new LogLines("io.concordcache.hibernate");
                SessionFactory previous = release.open(cluster, database, Item.class);
                SessionFactory current = new Databases()
                        .open(
                                Map.of(
                                        "hibernate.connection.url",
                                        url,
                                        "hibernate.cache.concord.store",
                                        cluster.store("m1")),
                                Item.class)) {
            current.inTransaction(session -> List.of(1, 2).forEach(id -> session.persist(new Item(id, "new"))));
            for (SessionFactory writer : List.of(current, previous)) {
                List.of(current, previous).forEach(FinalizedUpgradeTest::awaitHit);
                String name = rename(writer, 1);
                assertThat(List.of(nameOf(current, 1), nameOf(previous, 1))).containsOnly(name);
            }
            assertThat(survivesAnotherRow(current)).isFalse();
            awaitHit(previous);

            cluster.store("m1").admin().finalizeUpgrade();

            assertThat(isHit(previous)).as("from its near cache").isFalse();
            await().until(() -> survivesAnotherRow(current));
            for (SessionFactory writer : List.of(current, previous)) {
                awaitHit(current);
                List.of(1, 2, 3).forEach(_ -> assertThat(isHit(previous)).isFalse());
                String name = rename(writer, 1);
                assertThat(List.of(nameOf(current, 1), nameOf(previous, 1))).containsOnly(name);
            }
            await().until(() -> selects(previous, () -> previous.inSession(each -> each.find(Item.class, 1L))) == 0);
            assertThat(log.warnings()).anyMatch(line -> line.contains("upgrade this application"));
        }
    }
}
