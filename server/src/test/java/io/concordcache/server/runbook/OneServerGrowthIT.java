package io.concordcache.server.runbook;

import static io.concordcache.server.runbook.ServerCluster.startAll;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.CacheStore;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps from one server to three, while two clients that know only the first server keep writing and reading. */
@Tag("system")
@Tag("long")
class OneServerGrowthIT extends ClusterFixture {
    /** One client writes a counter, and the other must read it. The first failed call or stale read ends the work. */
    private static final class Clients implements AutoCloseable {
        private static final int ROUNDS_PER_STEP = 10;
        private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

        private final ConcordCachingProvider provider = new ConcordCachingProvider();
        private final List<CacheStore> stores = new ArrayList<>();
        private final AtomicInteger rounds = new AtomicInteger();
        private final CompletableFuture<Void> work;
        private volatile boolean isClosed;

        Clients(ServerProcess server) {
            Cache<Object, Object> writer = open(server.address());
            Cache<Object, Object> reader = open(server.address().replace("127.0.0.1", "localhost"));
            work = CompletableFuture.runAsync(() -> run(writer, reader), task -> new Thread(task, "clients").start());
        }

        /** The timeout allows for an election on a busy machine. */
        private Cache<Object, Object> open(String address) {
            URI uri = URI.create("concord://" + address + "?operation-timeout=30s");
            CacheManager manager = provider.getCacheManager(uri, getClass().getClassLoader());
            stores.add(manager.unwrap(ConcordCacheManager.class).store());
            return manager.getCache(ServerProcess.CACHE);
        }

        private void run(Cache<Object, Object> writer, Cache<Object, Object> reader) {
            while (!isClosed) {
                String value = String.valueOf(rounds.get());
                writer.put("counter", value);
                assertThat(reader.get("counter")).isEqualTo(value);
                rounds.incrementAndGet();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }

        /** Reads the clients' fields, because asking them for the status would itself fetch the member list. */
        void awaitDiscovery(int members) {
            await().untilAsserted(() -> assertThat(stores)
                    .allSatisfy(store -> assertThat(store)
                            .extracting("home.servers.known", as(LIST))
                            .hasSize(members)));
        }

        void assertWorking() {
            int target = rounds.get() + ROUNDS_PER_STEP;
            await().until(() -> rounds.get() >= target || work.isDone());
            assertThat(work).isNotDone();
        }

        @Override
        public void close() {
            isClosed = true;
            try (provider) {
                work.join();
            }
        }
    }

    @Test
    @Covers("From one server to three")
    void aServerWithADiskGetsTwoMore() {
        grow(Durability.FSYNC);
    }

    @Test
    void aServerWithoutADiskGetsTwoMore() {
        grow(Durability.MEMORY);
    }

    private void grow(Durability durability) {
        ServerCluster cluster = define("a b c", durability, "");
        List<ServerProcess> all = cluster.seeds();
        ServerProcess first = all.get(0);
        List<ServerProcess> added = all.subList(1, 3);
        configure(first, durability, List.of(first));
        startAll(List.of(first));
        first.createCache();
        first.write("k", "old");

        try (Clients clients = new Clients(first)) {
            for (ServerProcess server : added) {
                configure(server, durability, all);
                server.addOptions("--join");
                server.start();
            }
            for (ServerProcess server : added) {
                await().until(() -> server.log().contains("concord members add"));
            }
            for (ServerProcess server : added) {
                first.concord("members add " + server.address()).succeeded();
                clients.assertWorking();
            }
            await().untilAsserted(() -> assertThat(first.http().members("role").values())
                    .containsExactlyInAnyOrder("leader", "follower", "follower"));
            added.forEach(ServerProcess::awaitReady);
            all.forEach(server -> configure(server, durability, all));
            clients.awaitDiscovery(all.size());

            first.kill();
            clients.assertWorking();
            startAll(List.of(first));
            added.get(0).stop();
            clients.assertWorking();
            startAll(List.of(added.get(0)));
        }
        cluster.assertOneCluster("k", "old");
    }

    /** As in the manual, the members have no names besides their addresses. */
    private static void configure(ServerProcess server, Durability durability, List<ServerProcess> members) {
        List<String> options = new ArrayList<>(List.of(
                "--members",
                members.stream().map(ServerProcess::address).collect(Collectors.joining(",")),
                "--member",
                server.address()));
        if (durability == Durability.FSYNC) {
            options.addAll(List.of("--directory", server.directory().toString(), "--durability", "fsync"));
        }
        server.configure(options);
    }
}
