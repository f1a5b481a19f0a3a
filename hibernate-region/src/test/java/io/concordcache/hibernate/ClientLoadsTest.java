package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.LongStream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which loads a client caches while another node changes the regions. */
@Tag("slow")
@WithoutReadTimeout
class ClientLoadsTest {
    private static final int ITEMS = 5;

    private static LocalCluster cluster;

    private final Databases database = new Databases();
    private SessionFactory other;
    private ClientStore store;
    private SessionFactory client;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = LocalCluster.start(1);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void open() {
        other = open(cluster.store(cluster.members().get(0).id()));
        other.getCache().evictAll(); // left by the previous test
        other.inTransaction(
                session -> LongStream.rangeClosed(1, ITEMS).forEach(id -> session.persist(new Item(id, "old"))));
        other.getCache().evictAll();
        store = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
        client = open(store);
    }

    private SessionFactory open(CacheStore with) {
        return database.open(
                Map.of(
                        "hibernate.cache.region.factory_class", "concord",
                        "hibernate.cache.concord.store", with,
                        "hibernate.cache.use_query_cache", "false"),
                Item.class);
    }

    @AfterEach
    void close() {
        client.close();
        store.close();
        other.close();
    }

    private static void query(Session session) {
        session.createSelectionQuery("from Item order by id", Item.class).list();
    }

    private String name(long id) {
        return client.fromSession(session -> session.find(Item.class, id).name);
    }

    private boolean isAllCached() {
        return LongStream.rangeClosed(1, ITEMS).allMatch(id -> other.getCache().contains(Item.class, id));
    }

    private void queryUntilAllIsCached() {
        await().until(() -> {
            client.inSession(ClientLoadsTest::query);
            return isAllCached();
        });
    }

    private void renameOutside() {
        other.inTransaction(session -> Databases.updateUnseen(session, "update Item set name = 'outside'"));
    }

    @Test
    void theFirstLoadOfANewClientIsCached() {
        name(1);
        assertThat(Databases.selects(client, () -> name(1))).isZero();
    }

    @Test
    void repeatedQueriesSendNothing() {
        queryUntilAllIsCached();
        long puts = client.getStatistics().getSecondLevelCachePutCount();
        for (int round = 0; round < 3; round++) {
            client.inSession(ClientLoadsTest::query);
        }
        assertThat(client.getStatistics().getSecondLevelCachePutCount()).isEqualTo(puts);
    }

    @Test
    void queriesRefillARegionThatAnotherNodeCleared() {
        queryUntilAllIsCached();
        other.getCache().evictAll();
        queryUntilAllIsCached();
    }

    @Test
    void aFindRefillsAnEntryThatAnotherNodeEvicted() {
        queryUntilAllIsCached();
        other.getCache().evict(Item.class, 3L);
        await().until(() -> Databases.selects(client, () -> name(3)) == 0);
    }

    @Test
    void aRefreshThatTheStoreRefusesEvictsTheOldEntry() {
        client.inSession(session -> {
            // A write after the session started, so that the store rejects the session's load.
            other.inTransaction(writer -> writer.find(Item.class, 1L).name = "cached");
            renameOutside();
            session.setCacheMode(CacheMode.REFRESH);
            query(session);
        });
        assertThat(name(1)).isEqualTo("outside");
    }

    @Test
    void aRefreshAfterAFlushEvictsTheOldEntry() {
        queryUntilAllIsCached();
        renameOutside();
        client.inTransaction(session -> {
            session.persist(new Item(ITEMS + 1, "new"));
            session.flush();
            session.setCacheMode(CacheMode.REFRESH);
            query(session);
        });
        assertThat(name(1)).isEqualTo("outside");
    }

    @Test
    void aServerOnAnOlderDirectoryServesNoOldState(@TempDir Path root) throws IOException {
        queryUntilAllIsCached();
        other.close(); // it cannot leave the registry once its member has stopped, and the next test would wait for it
        Member server = cluster.members().get(0);
        Path data = cluster.directory(server.id());
        cluster.stop(server.id());
        Disks.copy(data, root.resolve("older"));
        cluster.startMember(server);
        LocalCluster.awaitEndOfOutage(store);
        client.inTransaction(session -> session.find(Item.class, 1L).name = "new");
        awaitHit("new");

        cluster.stop(server.id());
        Disks.delete(data);
        Disks.copy(root.resolve("older"), data);
        cluster.startMember(server);
        await().until(() -> {
            assertThat(name(1)).isEqualTo("new");
            return store.rollbacks() == 1;
        });
        await().until(() -> Databases.selects(client, () -> assertThat(name(1)).isEqualTo("new")) == 0);
        client.inTransaction(session -> session.find(Item.class, 1L).name = "newest");
        assertThat(name(1)).isEqualTo("newest");
        awaitHit("newest");
    }

    private void awaitHit(String expected) {
        await().until(() -> Databases.selects(client, () -> name(1)) == 0 && expected.equals(name(1)));
    }
}
