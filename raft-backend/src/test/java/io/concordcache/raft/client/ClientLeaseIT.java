package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.near.EntryDigest;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.LeasedClients;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linearizable reads from a client's near cache. */
@Timeout(120)
@Tag("slow")
class ClientLeaseIT {
    private static final int KEYS = 4;
    private static final int CLIENTS = 3;
    /** Reads of a key by one client before it is written again. */
    private static final int READS = 1_000;

    private static final long NANOS = 5_000_000_000L;
    private static final NearBounds BOUNDS = new NearBounds(100, Duration.ofSeconds(1));

    private static ClientStore client(LocalCluster cluster) {
        return ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    private static int number(EntryReader reader, String key) {
        Entry entry = reader.get(TextCache.bytes(key), ReadLevel.LINEARIZABLE);
        return entry == null ? -1 : Integer.parseInt(new String(entry.value().unwrap(), StandardCharsets.UTF_8));
    }

    private static void awaitCopy(EntryReader reader, String key) {
        long before = reader.copyHits();
        await().atMost(Duration.ofSeconds(20)).until(() -> {
            var _ = number(reader, key);
            return reader.copyHits() > before;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anotherClientsWriteIsVisibleImmediately(int members) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(members);
                ClientStore client = client(cluster)) {
            CacheStore member = cluster.store("m1");
            long cache = TextCache.create(member);
            try (EntryReader reader = client.reader(cache, BOUNDS)) {
                for (int i = 0; i < 200; i++) {
                    TextCache.put(member, cache, "k", "" + i);
                    assertThat(number(reader, "k")).isEqualTo(i);
                    assertThat(number(reader, "k")).isEqualTo(i);
                }
                TextCache.put(member, cache, "quiet", "7");
                awaitCopy(reader, "quiet");
                assertThat(number(reader, "nothing")).isEqualTo(-1);
            }
        }
    }

    @Test
    void oneReadRevalidatesAllEntriesThatSurviveAPrefixLock() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                ClientStore client = client(cluster)) {
            CacheStore member = cluster.store("m1");
            long cache = TextCache.create(member);
            List<String> keys = List.of("a1", "a2", "a3", "b1", "b2");
            keys.forEach(key -> TextCache.put(member, cache, key, "7"));
            try (EntryReader reader = client.reader(cache, BOUNDS)) {
                keys.forEach(key -> awaitCopy(reader, key));
                PrefixLock prefix =
                        new PrefixLock(cache, TextCache.bytes("a"), Long.MAX_VALUE, List.of(TextCache.bytes("1")));
                // Repeats the lock too, in case the lease lapses in between.
                await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                    member.execute(new SoftLockCommand.SoftLock(
                            new LockId(1, 1), 60_000, List.of(), List.of(), List.of(prefix), List.of()));

                    assertThat(number(reader, "a1")).isEqualTo(-1);
                    long before = reader.copyHits();
                    assertThat(keys.subList(1, keys.size())).allMatch(key -> number(reader, key) == 7);
                    assertThat(reader.copyHits() - before).isEqualTo(keys.size() - 1);
                });
            }
        }
    }

    /** The former leader has committed the write, and reports that in its replies to the new leader's heartbeats. */
    @Test
    void aNewLeaderWaitsForAClientOfTheFormerLeaderThatHasNotInvalidatedAKey() throws Exception {
        Duration lease = Duration.ofSeconds(4);
        try (LocalCluster cluster = LocalCluster.start(
                        LocalCluster.freeMembers(3),
                        settings -> RecordCopier.with(
                                settings, Map.of("readLease", lease, "operationTimeout", Duration.ofSeconds(30))));
                MemberChannels client = new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            long cache = TextCache.create(cluster.store("m1"));
            TextCache.put(cluster.store("m1"), cache, "k", "old");
            int leader = cluster.members().stream().map(Member::id).toList().indexOf(cluster.leader());
            Member address = cluster.members().get(leader);
            String successor = cluster.members().get((leader + 1) % 3).id();
            MemberStore former = cluster.store(address.id());
            MemberStore next = cluster.store(successor);
            long leaseEnd = await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> cacheKey(client, address, cache), Objects::nonNull);

            CompletableFuture<Long> acknowledged = LocalCluster.inBackground(() -> {
                TextCache.put(former, cache, "k", "new");
                return System.nanoTime();
            });
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> former.stateMachine()
                            .getAll(cache, List.of(TextCache.bytes("k")))
                            .get(0)
                            .value()
                            .equals(TextCache.bytes("new")));
            long applied = former.stateMachine().newestIndex();
            former.admin().transferLeadership(successor);

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> next.stateMachine().leases().stable() >= applied);
            long stable = System.nanoTime();
            assertThat(acknowledged.get() - leaseEnd)
                    .as("from the end of the lease to the acknowledgement")
                    .isPositive();
            assertThat(stable - leaseEnd)
                    .as("from the end of the lease until the write is stable")
                    .isPositive();
        }
    }

    /** Caches the key as a client that ignores invalidations. Returns when its lease ends, or null if the member refuses. */
    private static Long cacheKey(MemberChannels client, Member member, long cache) {
        Duration timeout = Duration.ofSeconds(10);
        Request.Read read = new Request.Read(cache, List.of(TextCache.bytes("k")), ReadLevel.LINEARIZABLE, 0);
        var _ = client.call(member, read, timeout).join();
        long asked = System.nanoTime();
        Response.LeaseGrant grant = (Response.LeaseGrant) client.call(
                        member, new Request.ResumableLease("silent", 0, 0, new Request.AccessSample(Map.of())), timeout)
                .join();
        Response.ConditionalEntries entries = (Response.ConditionalEntries) client.call(
                        member, new Request.ConditionalRead(cache, read.keys(), List.of(0L), 1, grant.lease()), timeout)
                .join();
        return entries.cacheable().get(0) ? asked + grant.nanos() : null;
    }

    private static LeasedClients held(CacheStore store) {
        List<LeasedClients> all = new ArrayList<>();
        store.admin().status().members().forEach(member -> all.add(Objects.requireNonNull(member.clients())));
        return new LeasedClients(
                all.stream().mapToLong(LeasedClients::leases).sum(),
                all.stream().mapToLong(LeasedClients::copies).sum(),
                all.stream().mapToLong(LeasedClients::drops).sum(),
                all.stream().mapToLong(LeasedClients::waiting).sum());
    }

    private static Response ask(LocalCluster cluster, Request request) throws Exception {
        try (MemberChannels channels = new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            return channels.call(cluster.members().get(0), request, Duration.ofSeconds(10))
                    .get(20, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theStatusReportsClientLeases(int members) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(members);
                ClientStore client = client(cluster)) {
            CacheStore member = cluster.store("m1");
            long cache = TextCache.create(member);
            TextCache.put(member, cache, "k", "1");
            assertThat(held(client)).isEqualTo(LeasedClients.NONE);
            try (EntryReader reader = client.reader(cache, BOUNDS)) {
                awaitCopy(reader, "k");
                assertThat(held(client)).isEqualTo(new LeasedClients(1, 1, 0, 0));
                TextCache.put(member, cache, "k", "2");
                assertThat(held(member)).isEqualTo(new LeasedClients(1, 0, 1, 0));
            }
            assertThat(((Response.ProbeResult) ask(cluster, new PeerRequest.Probe(null)))
                            .status()
                            .clients())
                    .isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void noReadIsOlderThanWhatWasAcknowledged(int members) throws Exception {
        ExecutorService pool = Executors.newCachedThreadPool();
        AtomicBoolean stop = new AtomicBoolean();
        List<ClientStore> clients = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.start(members)) {
            long cache = TextCache.create(cluster.store("m1"));
            AtomicInteger[] acknowledged =
                    Stream.generate(AtomicInteger::new).limit(KEYS).toArray(AtomicInteger[]::new);
            for (int key = 0; key < KEYS; key++) {
                TextCache.put(cluster.store("m1"), cache, "k" + key, "0");
            }
            Semaphore[] enough =
                    Stream.generate(() -> new Semaphore(0)).limit(KEYS).toArray(Semaphore[]::new);
            List<Future<?>> all = new ArrayList<>();
            IntStream.range(0, KEYS)
                    .forEach(key -> all.add(pool.submit(() -> {
                        CacheStore store = cluster.store("m" + (key % members + 1));
                        for (int i = 1; !stop.get(); i++) {
                            TextCache.put(store, cache, "k" + key, "" + i);
                            acknowledged[key].set(i);
                            // Rarely changed keys are read from the near cache.
                            var _ = key == 0 || enough[key].tryAcquire(1, TimeUnit.SECONDS);
                        }
                        return null;
                    })));
            List<EntryReader> readers = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                ClientStore client = client(cluster);
                clients.add(client);
                EntryReader reader = client.reader(cache, BOUNDS);
                readers.add(reader);
                all.add(pool.submit(() -> {
                    for (int turn = 0; !stop.get(); turn++) {
                        int key = turn % KEYS;
                        int atLeast = acknowledged[key].get();
                        assertThat(number(reader, "k" + key)).isGreaterThanOrEqualTo(atLeast);
                        if (turn % (READS * KEYS) == key) {
                            enough[key].release();
                        }
                    }
                }));
            }
            long end = System.nanoTime() + NANOS;
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> System.nanoTime() - end > 0 || all.stream().anyMatch(Future::isDone));
            stop.set(true);
            for (Future<?> each : all) {
                each.get();
            }
            System.out.println(readers.stream().map(EntryReader::copyHits).toList() + " reads by copies, "
                    + acknowledged[1] + " writes");
            assertThat(readers)
                    .allSatisfy(reader -> assertThat(reader.copyHits()).isGreaterThan(1_000));
        } finally {
            stop.set(true);
            clients.forEach(ClientStore::close);
            pool.shutdownNow();
        }
    }

    /** The cluster has lost the end of its log, and assigned a version again. */
    @Test
    void revalidationComparesTheValueToo() {
        Entry known = Entry.of(TextCache.bytes("a"), 7, 100);

        assertThat(EntryDigest.matches(EntryDigest.of(Entry.of(TextCache.bytes("a"), 7, 200)), known))
                .isTrue();
        assertThat(EntryDigest.matches(EntryDigest.of(Entry.of(TextCache.bytes("b"), 7, 100)), known))
                .isFalse();
        assertThat(EntryDigest.matches(EntryDigest.of(Entry.of(TextCache.bytes("a"), 8, 100)), known))
                .isFalse();
    }
}
