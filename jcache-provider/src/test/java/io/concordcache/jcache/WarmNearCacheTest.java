package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Counts the messages that clients without a lease keep-alive send: one of the leader, one of a follower, and one of a single server. */
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WarmNearCacheTest {
    private static final String RENEWAL = "ResumableLease";
    private static final String READ = "ConditionalRead";

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final AtomicInteger names = new AtomicInteger();
    private LocalCluster three;
    private LocalCluster one;
    private List<Client> clients;

    private final class Client {
        final Member member;
        final ConcordCacheManager manager;
        final ConcordCacheManager otherManager;
        Cache<Integer, String> cache;

        /** The same cache in a client that only writes. */
        Cache<Integer, String> other;

        Client(Member member) {
            this.member = member;
            manager = connect("?caches.default.max-entries=100000&read-lease-keep-alive=off");
            otherManager = connect("?caches.default.max-entries=100000&limits.key=2KB");
        }

        private ConcordCacheManager connect(String settings) {
            return provider.getCacheManager(URI.create("concord://" + member.address() + settings), null)
                    .unwrap(ConcordCacheManager.class);
        }

        void warm(int count) {
            other = otherManager.createCache("c" + names.incrementAndGet(), new MutableConfiguration<>());
            other.putAll(entries(0, count));
            cache = manager.getCache(other.getName());
            readUntilCached(count);
        }

        void readUntilCached(int count) {
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> sentBy(() -> cache.getAll(entries(0, count).keySet()))
                            .isEmpty());
        }

        void read(int count) {
            IntStream.range(0, count).forEach(key -> assertThat(cache.get(key)).isEqualTo(value(key)));
        }

        Map<String, Long> requests() {
            return requestsOf(manager);
        }

        /** Returns the requests by type without lease requests and hit reports, of which it allows two beyond the periodic renewals. */
        Map<String, Long> sentBy(Runnable action) {
            long began = System.nanoTime();
            Map<String, Long> before = requests();
            action.run();
            Map<String, Long> sent = requests();
            sent.replaceAll((type, count) -> count - before.getOrDefault(type, 0L));
            sent.values().removeIf(count -> count == 0);
            assertThat(sent.getOrDefault(RENEWAL, 0L) + sent.getOrDefault("AccessSample", 0L))
                    .isLessThanOrEqualTo(2 + (System.nanoTime() - began) / 250_000_000);
            sent.remove(RENEWAL);
            sent.remove("AccessSample");
            sent.keySet().removeAll(Set.of("Caches", "SomeCaches")); // the periodic check for changed definitions
            return sent;
        }

        /** Returns the arrays in the near cache, which a value that is sent again would replace. */
        Set<byte[]> values() {
            CacheStore store = manager.store();
            long id = store.cache(cache.getName()).id();
            Set<byte[]> values = Collections.newSetFromMap(new IdentityHashMap<>());
            try (EntryReader reader = store.reader(id, new NearBounds(1, Duration.ofSeconds(1)))) {
                store.keys(id, ReadLevel.LINEARIZABLE)
                        .forEachRemaining(key -> values.add(
                                reader.get(key, ReadLevel.LINEARIZABLE).value().unwrap()));
            }
            return values;
        }
    }

    private static Map<String, Long> requestsOf(ConcordCacheManager manager) {
        return ((ClientStore) ((RoutingStore) manager.store()).home())
                .counters()
                .requests();
    }

    private static String value(int key) {
        return key + "x".repeat(200);
    }

    private static Map<Integer, String> entries(int from, int to) {
        return IntStream.range(from, to).boxed().collect(Collectors.toMap(key -> key, WarmNearCacheTest::value));
    }

    @BeforeAll
    void start() throws IOException {
        three = LocalCluster.start(
                LocalCluster.freeMembers("m1", "m2", "m3"),
                settings -> RecordCopier.with(settings, Map.of("readLeaseKeepAlive", Duration.ZERO)));
        one = LocalCluster.start(1);
        String leader = three.leader();
        Map<Boolean, List<Member>> leads = three.members().stream()
                .collect(Collectors.partitioningBy(member -> member.id().equals(leader)));
        clients = List.of(
                new Client(leads.get(true).get(0)),
                new Client(leads.get(false).get(0)),
                new Client(one.members().get(0)));
    }

    @AfterAll
    void stop() {
        provider.close();
        three.close();
        one.close();
    }

    /** Long enough for the members' own leases to lapse too. */
    private void idle() {
        Supplier<List<Long>> renewals = () ->
                clients.stream().map(client -> client.requests().get(RENEWAL)).toList();
        List<Long> before = renewals.get();
        await().during(Duration.ofMillis(2_500)).until(renewals::get, before::equals);
    }

    @Test
    void anIdleClientResumesWithOneRoundTripAndSeesWhatChanged() {
        clients.forEach(client -> client.warm(1_002));
        idle();
        for (Client client : clients) {
            assertThat(client.sentBy(() -> {
                        client.other.put(1_000, "changed");
                        client.other.remove(1_001);
                    }))
                    .isEmpty();
            assertThat(client.sentBy(() -> client.read(1_000))).isEqualTo(Map.of("InvalidationAck", 1L));
            assertThat(client.cache.get(1_000)).isEqualTo("changed");
            assertThat(client.cache.get(1_001)).isNull();
        }
    }

    @Test
    void aChunkedWriteInvalidatesOnlyItsCache() {
        Random random = new Random(1);
        Map<Integer, String> large = new HashMap<>();
        for (int key = 0; key < 80; key++) {
            byte[] bytes = new byte[80_000];
            random.nextBytes(bytes);
            large.put(key, Base64.getEncoder().encodeToString(bytes));
        }
        for (Client client : clients.subList(1, 3)) {
            client.warm(10);
            Cache<Integer, String> target = client.cache;
            Cache<Integer, String> writer = client.other;
            client.warm(1_000);
            writer.putAll(large);

            assertThat(target.get(0)).isEqualTo(large.get(0));
            assertThat(client.sentBy(() -> client.read(1_000))).isEmpty();
        }
    }

    @Test
    void getAllOfWarmKeysSendsOnlyRenewals() {
        Map<Integer, String> expected = entries(0, 50);
        for (Client client : clients) {
            client.warm(50);
            assertThat(client.sentBy(() -> IntStream.range(0, 100)
                            .forEach(i -> assertThat(client.cache.getAll(expected.keySet()))
                                    .isEqualTo(expected))))
                    .isEmpty();

            client.other.put(7, "changed");
            assertThat(client.sentBy(() -> assertThat(client.cache.getAll(expected.keySet()))
                            .hasSize(50)
                            .containsEntry(7, "changed")
                            .containsEntry(8, value(8))))
                    .containsEntry(READ, 1L);
        }
    }

    @Test
    void renewalsCarryTheHitsForEviction() {
        Client client = clients.get(1);
        client.warm(1);
        Map<String, Long> before = client.requests();
        while (client.requests().get(RENEWAL) < before.get(RENEWAL) + 4) {
            client.read(1);
        }

        assertThat(client.requests().getOrDefault("AccessSample", 0L) - before.getOrDefault("AccessSample", 0L))
                .isLessThanOrEqualTo(1);
    }

    @Test
    void getAllIsAtomicAgainstPutAll() {
        Client client = clients.get(1);
        client.warm(8);
        Set<Integer> keys = entries(0, 8).keySet();
        IntConsumer write =
                round -> client.other.putAll(keys.stream().collect(Collectors.toMap(key -> key, key -> "v" + round)));
        write.accept(0);
        AtomicBoolean reading = new AtomicBoolean(true);
        CompletableFuture<Integer> writes = CompletableFuture.supplyAsync(() -> {
            int round = 0;
            while (reading.get()) {
                write.accept(++round);
            }
            return round;
        });
        Set<String> seen = new HashSet<>();
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        try {
            for (int turn = 0; seen.size() < 100 && !writes.isDone() && System.nanoTime() - deadline < 0; turn++) {
                client.cache.get(turn % 8);
                Set<String> values = Set.copyOf(client.cache.getAll(keys).values());
                assertThat(values).hasSize(1);
                seen.addAll(values);
            }
        } finally {
            reading.set(false);
        }
        int last = writes.join();
        assertThat(seen).hasSize(100);
        assertThat(client.cache.getAll(keys).values()).containsOnly("v" + last);
        // Ends the member's caching backoff for these keys, which would otherwise also affect
        // the keys of later tests that have the same hash.
        client.readUntilCached(8);
    }

    @Test
    @Tag("long")
    void aSecondPassOverThirtyThousandEntriesIsLocal() {
        Client client = clients.get(2);
        client.warm(1);
        client.other.putAll(entries(1, 30_000));
        client.read(30_000);

        assertThat(client.sentBy(() -> client.read(30_000))).isEmpty();
    }

    @Test
    void aClientReadsWhatItHasPutOrLoadedWithoutAMessage() {
        Client ofFollower = clients.get(1);
        for (Client client : clients) {
            client.warm(10);
            List<Integer> missed = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                int key = i;
                if (key < 20) {
                    client.cache.put(key, "own");
                } else {
                    ((ConcordCache<Integer, String>) client.cache).get(key, absent -> "own");
                }
                Map<String, Long> sent =
                        client.sentBy(() -> assertThat(client.cache.get(key)).isEqualTo("own"));
                if (sent.containsKey(READ) || sent.containsKey("Read")) {
                    missed.add(key);
                }
                client.other.put(key, "later");
                assertThat(client.cache.get(key)).isEqualTo("later");
            }
            // A follower's client revalidates in the background, which occasionally has no effect on a busy machine.
            assertThat(missed)
                    .as("misses at %s", client.member)
                    .hasSizeLessThanOrEqualTo(client.equals(ofFollower) ? 2 : 0);
        }
        Client ofLeader = clients.get(2);
        assertThat(ofLeader.sentBy(() -> {
                    ofLeader.cache.putAll(entries(100, 110));
                    assertThat(ofLeader.cache.get(100)).isEqualTo(value(100));
                }))
                .isEqualTo(Map.of("AppendAndRead", 1L));
    }

    @Test
    void aClearDoesNotMakeTheNextReadRevalidateOldMisses() {
        Client client = clients.get(2);
        client.warm(1);
        client.readUntilCached(2);
        client.other.clear();

        assertThat(client.cache.get(0)).isNull();
        assertThat(client.sentBy(() -> assertThat(client.cache.get(1)).isNull()))
                .containsKey(READ);
    }

    @Test
    void valuesThatAreNotReadBackAreNotCached() {
        Client client = clients.get(2);
        client.warm(1);

        assertThat(client.sentBy(() -> IntStream.range(0, 300).forEach(i -> client.cache.put(0, "v" + i)))
                        .get("InvalidationAck"))
                .isLessThan(50);
        assertThat(requestsOf(client.otherManager))
                .doesNotContainKeys(RENEWAL, READ, "AppendAndRead", "InvalidationAck");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void noValueIsSentAgainAfterAFailoverOrRestart() {
        clients.forEach(client -> client.warm(1_001));
        List<Set<byte[]>> before = clients.stream().map(Client::values).toList();
        three.stop(clients.get(0).member.id());
        one.stop("m1");
        one.startMember(one.members().get(0));
        clients.forEach(client -> await().ignoreExceptions().untilAsserted(() -> client.other.put(1_000, "changed")));
        idle();

        for (int i = 0; i < clients.size(); i++) {
            Client client = clients.get(i);
            Map<String, Long> sent = client.sentBy(() -> client.read(1_000));
            assertThat(sent.values().stream().mapToLong(count -> count).sum())
                    .as("%s", sent)
                    .isLessThanOrEqualTo(3);
            assertThat(client.cache.get(1_000)).isEqualTo("changed");
            assertThat(client.values().stream().filter(before.get(i)::contains).count())
                    .isEqualTo(1_000);
        }
    }
}
