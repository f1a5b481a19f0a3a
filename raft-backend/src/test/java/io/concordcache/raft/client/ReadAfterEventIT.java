package io.concordcache.raft.client;

import static io.concordcache.raft.member.TextCache.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.ProxiedCluster;
import io.concordcache.raft.member.ProxiedCluster.Client;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * No read that follows an event is older than the event. Listeners on several nodes read the key of each event through a lease holder
 * that has not heard of the write, because its link is paused. Each such read must see the write, or fail.
 */
@Timeout(120)
@Tag("slow")
class ReadAfterEventIT {
    private static final Duration LEASE = MemberSettings.DEFAULT_READ_LEASE;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final NearBounds BOUNDS = new NearBounds(100, Duration.ofSeconds(1));
    private static final String NONE = "none";
    private static final String FAILED = "failed";
    private static final Map<String, String> BEFORE = Map.of("created", NONE, "updated", "old", "removed", "old");
    private static final Map<String, String> AFTER = Map.of("created", "new", "updated", "new", "removed", NONE);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, CacheStore> listeningNodes = new TreeMap<>();
    private ProxiedCluster cluster;

    private record Observation(String listener, String key, String read) {
        boolean isStale() {
            return !read.equals(FAILED) && !read.equals(AFTER.get(key));
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void aClientOfAFollowerServesNothingOlderThanAnEvent() throws IOException {
        startCluster();
        listenOn("the reader's member", follower(0));
        assertClientIsNotBehindEvents(cluster.listenAddress(follower(0)), leader());
    }

    @Test
    @Tag("long")
    void aClientOfTheLeaderServesNothingOlderThanAnEvent() throws IOException {
        startCluster();
        assertClientIsNotBehindEvents(cluster.listenAddress(cluster.members().leader()), leader());
    }

    @Test
    @Tag("long")
    void aFollowerServesNothingOlderThanAnEvent() throws IOException {
        startCluster();
        String id = follower(0);
        MemberStore follower = cluster.members().store(id);
        long cache = createCache(leader());
        EntryReader reader = closeLater(follower.reader(cache, null));

        assertNotBehindEvents(leader(), cache, reader, cluster.linkTo(id), expected -> {
            assertReads(reader, expected);
            assertThat(follower.metrics().member().leased()).isTrue();
        });
    }

    @Test
    @Tag("long")
    void aClientOfASoleMemberServesNothingOlderThanAnEvent() throws IOException {
        cluster = closeLater(new ProxiedCluster(1, settings -> settings));
        listenOn("the member", "m1");
        assertClientIsNotBehindEvents(cluster.listenAddress("m1"), leader());
    }

    private void startCluster() throws IOException {
        cluster = closeLater(
                new ProxiedCluster(3, settings -> RecordCopier.with(settings, Map.of("operationTimeout", TIMEOUT))));
        listenOn("the leader", cluster.members().leader());
        listenOn("another follower", follower(1));
    }

    private void listenOn(String name, String id) throws IOException {
        listeningNodes.put(name, cluster.members().store(id));
        Client client =
                closeLater(Client.connect(cluster.listenAddress(id), LEASE, MemberSettings.DEFAULT_OPERATION_TIMEOUT));
        listeningNodes.put("a client of " + name, client.store());
    }

    private MemberStore leader() {
        return cluster.members().store(cluster.members().leader());
    }

    private String follower(int number) {
        String leader = cluster.members().leader();
        return cluster.members().members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(leader))
                .toList()
                .get(number);
    }

    private void assertClientIsNotBehindEvents(Member server, CacheStore writer) throws IOException {
        long cache = createCache(writer);
        Client client = closeLater(Client.connect(server, LEASE, TIMEOUT));
        EntryReader reader = closeLater(client.store().reader(cache, BOUNDS));
        assertNotBehindEvents(writer, cache, reader, client.link(), expected -> {
            long before = reader.copyHits();
            assertReads(reader, expected);
            assertThat(reader.copyHits() - before).as("hits").isEqualTo(expected.size());
        });
    }

    /** @param assertHits asserts that the reader serves these values under a lease */
    private void assertNotBehindEvents(
            CacheStore writer,
            long cache,
            EntryReader reader,
            TcpProxy link,
            Consumer<Map<String, String>> assertHits) {
        Queue<CompletableFuture<Observation>> observations = new ConcurrentLinkedQueue<>();
        listeningNodes.forEach((name, node) -> {
            patiently().until(() -> node.get(cache, bytes("updated"), ReadLevel.LINEARIZABLE) != null);
            closeLater(node.subscribe(cache, change -> {
                String key = text(change.key());
                observations.add(LocalCluster.inBackground(() -> new Observation(name, key, read(reader, key))));
            }));
        });
        patiently().untilAsserted(() -> assertHits.accept(BEFORE));
        link.pause();

        var _ = writer.submit(new Command.Batch(
                cache,
                AFTER.keySet().stream()
                        .map(key -> write(cache, key, AFTER.get(key)))
                        .toList()));

        patiently().alias("all events").until(() -> observations.size() == listeningNodes.size() * AFTER.size());
        List<Observation> all =
                observations.stream().map(CompletableFuture::join).toList();
        assertThat(all.stream().filter(Observation::isStale))
                .as("the stale ones of %d reads", all.size())
                .isEmpty();
        link.resume();
        patiently().untilAsserted(() -> assertHits.accept(AFTER));
    }

    private static void assertReads(EntryReader reader, Map<String, String> expected) {
        expected.forEach((key, value) -> assertThat(read(reader, key)).isEqualTo(value));
    }

    private static long createCache(CacheStore store) {
        long cache = TextCache.create(store);
        BEFORE.forEach((key, value) -> store.execute(write(cache, key, value)));
        return cache;
    }

    private static Command.Write write(long cache, String key, String value) {
        Mutation mutation = value.equals(NONE) ? new Mutation.Remove() : new Mutation.Put(bytes(value), Expiry.BY_RULE);
        return new Command.Write(cache, bytes(key), Condition.ANY, mutation);
    }

    private static String read(EntryReader reader, String key) {
        try {
            Entry entry = reader.get(bytes(key), ReadLevel.LINEARIZABLE);
            return entry == null ? NONE : text(entry.value());
        } catch (StoreException e) {
            return FAILED;
        }
    }

    private static String text(Bytes bytes) {
        return new String(bytes.unwrap(), StandardCharsets.UTF_8);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(StoreException.class);
    }
}
