package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.hibernate.CacheMode;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the reads of a member and of clients while the servers hang. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReadTimeoutTest {
    /** Far above the deadline, for a busy machine, but below the operation timeout. */
    private static final Duration LONGEST_READ = Duration.ofSeconds(2);

    private static final Duration LONGER_THAN_A_LEASE = Duration.ofMillis(1_500);

    private final Databases database = new Databases();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final List<SessionFactory> factories = new ArrayList<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private LocalCluster cluster;
    private ClientStore client;

    @BeforeAll
    void start() throws IOException {
        List<Member> ports = LocalCluster.freeMembers("m1", "m2", "m3", "l1", "l2", "l3");
        for (int i = 0; i < 3; i++) {
            proxies.add(TcpProxy.throttled(ports.get(i).port(), ports.get(i + 3).port()));
        }
        cluster = LocalCluster.start(ports.subList(0, 3), settings -> {
            Member listen = ports.get(ports.indexOf(settings.cluster().self()) + 3);
            return RecordCopier.with(settings, Map.of("listen", new InetSocketAddress(listen.host(), listen.port())));
        });
        client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
        factories.addAll(List.of(open(client, 100), open(client, 0), open(cluster.follower(), 100)));
    }

    private SessionFactory open(CacheStore store, int nearEntries) {
        return database.open(
                Map.of(
                        "hibernate.cache.region.factory_class",
                        "concord",
                        "hibernate.cache.concord.store",
                        store,
                        "hibernate.cache.concord.near-cache-max-entries",
                        nearEntries),
                Item.class);
    }

    @AfterAll
    void stop() throws IOException {
        resumed.complete(null);
        factories.forEach(SessionFactory::close);
        client.close();
        cluster.close();
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
    }

    private static void read(SessionFactory factory, String queryRegion) {
        factory.inTransaction(session -> {
            assertThat(session.find(Item.class, 1L).name).isEqualTo("one");
            assertThat(session.createSelectionQuery("select name from Item where id = 1", String.class)
                            .setCacheable(true)
                            .setCacheRegion(queryRegion)
                            .list())
                    .containsExactly("one");
        });
    }

    private void awaitHits(String queryRegion) {
        for (SessionFactory factory : factories) {
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> Databases.selects(factory, () -> read(factory, queryRegion)) == 0);
        }
    }

    @Test
    void readsUseTheDatabaseUntilTheServersRespondAgain() {
        factories.get(0).inTransaction(session -> {
            session.persist(new Item(1, "one"));
            session.persist(new Item(2, "not read"));
        });
        awaitHits("early");

        proxies.forEach(proxy -> proxy.pauseUntil(resumed));
        await().during(LONGER_THAN_A_LEASE).atMost(Duration.ofSeconds(30)).until(() -> readAllInTime("early"));
        readAllInTime("late");
        resumed.complete(null);

        awaitHits("late");
        assertThat(factories.get(0).getCache().contains(Item.class, 2L)).isTrue();
    }

    @Test
    void anEntryIsAMissWhileItsReplacementIsOverdue() {
        SessionFactory writer = factories.get(0);
        writer.inTransaction(session -> session.persist(new Item(3, "old")));
        writer.inTransaction(session -> Databases.updateUnseen(session, "update Item set name = 'new' where id = 3"));
        CacheStore stalledWrites = (CacheStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CacheStore.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "submit" -> new CompletableFuture<>();
                    case "submitLoads" ->
                        Collections.nCopies(((List<?>) arguments[0]).size(), new CompletableFuture<>());
                    default -> method.invoke(client, arguments);
                });
        try (SessionFactory factory = open(stalledWrites, 100)) {
            Supplier<String> name = () -> factory.fromTransaction(session -> session.find(Item.class, 3L).name);
            await().until(() -> name.get().equals("old"));

            factory.inTransaction(session -> session.createSelectionQuery("from Item where id = 3", Item.class)
                    .setCacheMode(CacheMode.REFRESH)
                    .list());

            assertThat(List.of(name.get(), name.get(), name.get())).containsOnly("new");
        }
    }

    private boolean readAllInTime(String queryRegion) {
        for (SessionFactory factory : factories) {
            long began = System.nanoTime();
            read(factory, queryRegion);
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LONGEST_READ);
        }
        return true;
    }
}
