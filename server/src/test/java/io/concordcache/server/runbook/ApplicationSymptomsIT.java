package io.concordcache.server.runbook;

import static io.concordcache.raft.settings.Durability.DISK;
import static io.concordcache.raft.settings.Durability.MEMORY;
import static io.concordcache.server.runbook.Runbook.quoted;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.ConcordCachingProvider;
import java.io.Serializable;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rows of the runbook about what callers see. The application is a JCache client in this JVM. */
@Tag("system")
@Tag("long")
class ApplicationSymptomsIT extends ClusterFixture {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @AfterEach
    void closeApplication() {
        provider.close();
    }

    private Cache<Object, Object> open(ServerProcess server, String settings) {
        URI uri = URI.create("concord://" + server.address() + "?" + settings);
        return provider.getCacheManager(uri, getClass().getClassLoader()).getCache(ServerProcess.CACHE);
    }

    /** SIGSTOP stands in for the partition: the connections stay open, and nothing comes back. */
    @Test
    @Covers({"a member is killed or partitioned", "`CacheOutcomeUnknownException`"})
    void theMinoritySideOfAPartitionTimesOut() {
        ServerCluster cluster = bootstrap("a b c", DISK, "--operation-timeout 2s");
        ServerProcess leader = cluster.leader();
        List<ServerProcess> followers = cluster.followers();
        Cache<Object, Object> cache = open(leader, "operation-timeout=3s");
        cache.put("k", "old");

        followers.forEach(ServerProcess::pause);
        assertThatThrownBy(() -> cache.put("k", "unknown")).isInstanceOf(CacheOutcomeUnknownException.class);
        assertThat(leader.get("k").code()).isEqualTo(503);
        assertThat(leader.http().ready().code()).isEqualTo(503);
        assertThat(leader.http()
                        .get("/v1/caches/orders/entries/k?level=eventual")
                        .field("value"))
                .isEqualTo("old");
        followers.forEach(ServerProcess::resume);
        cluster.seeds().forEach(ServerProcess::awaitReady);
        assertThat(cache.get("k")).isIn("old", "unknown");

        ServerProcess majority = cluster.followers().get(0);
        ServerProcess isolated = cluster.leader();
        isolated.pause();
        majority.write("k", "new");
        isolated.resume();
        isolated.assertReads("k", "new");
    }

    @Test
    @Covers({"a member pauses, restarts or lags", "reads are slower on one member"})
    void aMemberCatchesUpAndGetsItsLeaseBack() {
        ServerCluster cluster = bootstrap("a b c", DISK, "--read-lease-keep-alive 1s");
        ServerProcess leader = cluster.leader();
        ServerProcess follower = cluster.followers().get(0);
        awaitLease(follower, "old");
        double barriers = follower.http().metric("concord_read_barriers_total", "");

        follower.pause();
        leader.write("k", "while-paused"); // returns when the lease has expired
        follower.resume();
        awaitLease(follower, "while-paused");
        assertThat(follower.http().metric("concord_read_barriers_total", "")).isGreaterThan(barriers);
        await().until(() -> follower.http().metric("concord_read_leased", "") == 0); // nobody reads there

        follower.stop();
        leader.write("k", "while-stopped");
        leader.concord("snapshot " + leader.name()).succeeded();
        follower.start();
        cluster.assertOneCluster("k", "while-stopped");
    }

    private static void awaitLease(ServerProcess server, String value) {
        await().until(() -> {
            server.assertReads("k", value);
            return server.http().metric("concord_read_leased", "") == 1;
        });
    }

    record Order(String item) implements Serializable {}

    @Test
    @Covers("errors that a class")
    void aClassThatIsNotAllowedIsNamed() {
        ServerProcess a = bootstrap("a", MEMORY, "").get("a");
        String strict = "serialization.filter=strict";
        Cache<Object, Object> allowed =
                open(a, strict + "&serialization.allow=" + getClass().getPackageName() + ".*");
        allowed.put("order", new Order("tea"));

        assertThatThrownBy(() -> open(a, strict).get("order"))
                .hasMessageContainingAll(quoted("is not allowed"), Order.class.getName(), "serialization.allow");
        assertThat(allowed.get("order")).isEqualTo(new Order("tea"));
    }

    /** Public, because JCache instantiates it. */
    public static final class IdleListener implements CacheEntryCreatedListener<Object, Object> {
        @Override
        public void onCreated(Iterable<CacheEntryEvent<?, ?>> events) {}
    }

    @Test
    @Covers("a warning that listeners missed changes")
    void aClientWhoseServerLostItsHistoryWarnsOfMissedChanges() {
        ServerProcess a = bootstrap("a", DISK, "").get("a");
        List<String> warnings = new CopyOnWriteArrayList<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord record) {
                warnings.add(record.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger log = Logger.getLogger("io.concordcache");
        log.addHandler(handler);
        try {
            Cache<Object, Object> cache = open(a, "operation-timeout=5s");
            cache.registerCacheEntryListener(new MutableCacheEntryListenerConfiguration<>(
                    FactoryBuilder.factoryOf(IdleListener.class), null, false, false));

            a.kill();
            // The change happens out of the client's reach, and a snapshot has no history.
            String known = a.address();
            a.moveToNewAddress();
            a.start().awaitReady();
            a.write("k", "new");
            a.concord("snapshot " + a.name()).succeeded();
            a.kill();
            a.moveTo(known);
            a.start().awaitReady();

            await().untilAsserted(
                            () -> assertThat(warnings).anyMatch(line -> line.contains("may have missed changes")));
            assertThat(cache.get("k")).isEqualTo("new");
        } finally {
            log.removeHandler(handler);
        }
    }
}
