package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.evict.ZipfWorkload;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.tukaani.xz.XZInputStream;

/** A bounded cache in a cluster has Caffeine's hit ratio, whichever members it is read on. */
@Timeout(120)
@Tag("slow")
class HitRatioIT {
    private static final int BOUND = 300;
    private static final int THREADS = 12;
    private static final int[] REQUESTS = ZipfWorkload.zipf(1_500, 12_000);
    private static final Bytes VALUE = Bytes.wrap(new byte[100]);

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array());
    }

    private static long create(CacheStore store, String name, int bound) {
        return store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                        name, ExpiryRule.ETERNAL, bound, CacheDefinition.UNBOUNDED, new TreeMap<>())))
                .afterVersion();
    }

    /** Replays the requests as read-through, round-robin over these stores. */
    private static double hitRatio(long cache, List<CacheStore> stores) {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<Integer>> parts = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                int first = thread;
                parts.add(CompletableFuture.supplyAsync(
                        () -> replay(cache, stores.get(first % stores.size()), first), pool));
            }
            return 100.0 * parts.stream().mapToInt(CompletableFuture::join).sum() / REQUESTS.length;
        } finally {
            pool.shutdownNow();
        }
    }

    private static int replay(long cache, CacheStore store, int first) {
        int hits = 0;
        for (int i = first; i < REQUESTS.length; i += THREADS) {
            hits += isHit(cache, store, REQUESTS[i]) ? 1 : 0;
        }
        return hits;
    }

    private static boolean isHit(long cache, CacheStore store, int number) {
        Bytes key = key(number);
        return isHit(cache, store, key, store.get(cache, key, ReadLevel.LINEARIZABLE));
    }

    /** Fills the key after a miss. */
    private static boolean isHit(long cache, CacheStore store, Bytes key, Entry found) {
        if (found != null) {
            return true;
        }
        var _ = store.execute(new Command.Write(cache, key, Condition.ANY, new Mutation.Put(VALUE, Expiry.ETERNAL)));
        return false;
    }

    /** Replays the requests sequentially, round-robin over these stores, in the order that Caffeine sees them. */
    private static double inTurn(int[] requests, int bound, List<? extends CacheStore> stores) {
        long cache = create(stores.get(0), "bound " + bound, bound);
        int hits = 0;
        List<EntryReader> readers =
                stores.stream().map(store -> store.reader(cache, null)).toList();
        for (int i = 0; i < requests.length; i++) {
            int turn = i % stores.size();
            Bytes key = key(requests[i]);
            hits += isHit(cache, stores.get(turn), key, readers.get(turn).get(key, ReadLevel.LINEARIZABLE)) ? 1 : 0;
        }
        readers.forEach(EntryReader::close);
        return 100.0 * hits / requests.length;
    }

    /** Replays the requests sequentially, through a near cache that can hold all entries. */
    private static double throughNearCache(int[] requests, int bound, ClientStore client) {
        long cache = create(client, "near " + bound, bound);
        try (EntryReader reader = client.reader(cache, new NearBounds(10L * bound, Duration.ofSeconds(1)))) {
            int hits = 0;
            for (int request : requests) {
                Bytes key = key(request);
                hits += isHit(cache, client, key, reader.get(key, ReadLevel.LINEARIZABLE)) ? 1 : 0;
            }
            assertThat(reader.copyHits()).as("hits of the near cache").isPositive();
            return 100.0 * hits / requests.length;
        }
    }

    private static int[] trace(Path file, int limit) throws IOException {
        try (InputStream in = new XZInputStream(Files.newInputStream(file))) {
            int[] keys = new int[limit];
            IntBuffer read =
                    ByteBuffer.wrap(in.readNBytes(limit * Integer.BYTES)).asIntBuffer();
            int count = read.remaining();
            read.get(keys, 0, count);
            return Arrays.copyOf(keys, count);
        }
    }

    /** Replays a Zipf workload, or the file {@code -Dconcord.trace}: xz-compressed, a 32-bit big-endian key per request. */
    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void aTraceHasCaffeinesHitRatio() throws Exception {
        String file = System.getProperty("concord.trace");
        int[] requests =
                file == null ? REQUESTS : trace(Path.of(file), Integer.getInteger("concord.trace.requests", 5_000_000));
        List<String> wrong = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                MemberStore alone = MemberStore.start(MemberSettings.memory())) {
            List<MemberStore> all = List.of(cluster.store("m1"), cluster.store("m2"), cluster.store("m3"));
            for (String bound : System.getProperty("concord.trace.bounds", file == null ? "" + BOUND : "500,1000,5000")
                    .split(",")) {
                int entries = Integer.parseInt(bound);
                double caffeine = ZipfWorkload.caffeine(requests, entries);
                double one = inTurn(requests, entries, List.of(alone));
                double three = inTurn(requests, entries, all);
                double near = throughNearCache(requests, entries, client);
                System.out.printf(
                        "%s, %,d requests, %,d entries: Caffeine %.2f %%, one member %.2f %%, three %.2f %%, client %.2f %%%n",
                        file == null ? "Zipf" : file, requests.length, entries, caffeine, one, three, near);
                if (one < caffeine - 1 || three < caffeine - 1 || near < three - 1) {
                    wrong.add(bound);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void recordingAHitAllocatesNoObject() {
        int hits = 100_000;
        Bytes key = key(1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            long cache = create(store, "bounded", BOUND);
            assertThat(isHit(cache, store, 1)).isFalse();
            try (EntryReader reader = store.reader(cache, null)) {
                long revision = reader.revision(key);
                int found = 0;
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < hits; i++) {
                    found += reader.isAt(key, revision, Expiry.NEVER, ReadLevel.LINEARIZABLE) ? 1 : 0;
                }
                long allocated = threads.getCurrentThreadAllocatedBytes() - before;
                assertThat(found).isEqualTo(hits);
                // Scheduling a report allocates a little; the smallest object has 8 bytes.
                assertThat(allocated / hits).as("bytes per hit").isLessThan(8);
            }
        }
    }

    @Test
    void readsOnAllMembersAndClientsInformEviction() throws Exception {
        double caffeine = ZipfWorkload.caffeine(REQUESTS, BOUND);
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            MemberStore leader = cluster.store(cluster.leader());
            List<CacheStore> all = List.of(cluster.store("m1"), cluster.store("m2"), cluster.store("m3"));
            List<CacheStore> followers = Stream.concat(all.stream().filter(store -> store != leader), Stream.of(client))
                    .toList();
            long first = create(leader, "first", BOUND);
            double everywhere = hitRatio(first, all);
            long second = create(leader, "second", BOUND);
            double elsewhere = hitRatio(second, followers);
            assertThat(everywhere).isBetween(caffeine - 1, caffeine + 1);
            assertThat(elsewhere).isBetween(caffeine - 1, caffeine + 1);
            Awaitility.await().until(() -> leader.size(first) <= BOUND && leader.size(second) <= BOUND);
        }
    }
}
