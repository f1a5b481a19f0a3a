package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client's near cache while members write. */
@Timeout(120)
@Tag("slow")
class NearCacheReaderIT {
    private static final int KEYS = 3;
    private static final Duration BOUND = Duration.ofSeconds(1);

    private static LocalCluster cluster;

    private record Acknowledged(int number, long nanos) {}

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Listeners are notified before a write returns, but only those of the caches that it wrote to. */
    @Test
    void aWriteWaitsForNoListenerOfAnotherCache() throws Exception {
        long heard = TextCache.create(cluster.follower());
        long other = cluster.follower()
                .execute(new ControlCommand.CreateCache(CacheDefinition.named("other")))
                .afterVersion();
        CountDownLatch reached = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            var _ = client.subscribe(heard, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    reached.countDown();
                    try {
                        goOn.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }

                @Override
                public void missed() {}
            });
            TextCache.put(cluster.follower(), heard, "k", "v");
            reached.await();
            TextCache.put(client, other, "k", "v");
            assertThat(TextCache.get(client, other, "k", ReadLevel.SESSION)).isEqualTo("v");
            goOn.countDown(); // before the client is closed, which waits for its listeners
        } finally {
            goOn.countDown();
        }
    }

    /** JCache counts evictions with such a listener, and every client write would otherwise wait for it. */
    @Test
    void aWriteWaitsForNoListenerThatIsNotAwaited() throws Exception {
        long cache = cluster.follower()
                .execute(new ControlCommand.CreateCache(CacheDefinition.named("counted")))
                .afterVersion();
        CountDownLatch goOn = new CountDownLatch(1);
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            var _ = client.subscribe(cache, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    try {
                        goOn.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }

                @Override
                public boolean isAwaited() {
                    return false;
                }
            });
            TextCache.put(client, cache, "k", "v");
            TextCache.put(client, cache, "k", "w");
            assertThat(TextCache.get(client, cache, "k", ReadLevel.SESSION)).isEqualTo("w");
            goOn.countDown();
        } finally {
            goOn.countDown();
        }
    }

    @Test
    void onlyAListenerThatNeedsValuesReceivesThem() throws Exception {
        long cache = cluster.follower()
                .execute(new ControlCommand.CreateCache(CacheDefinition.named("keys")))
                .afterVersion();
        List<Change> withValues = new CopyOnWriteArrayList<>();
        List<Change> keysOnly = new CopyOnWriteArrayList<>();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            var _ = client.subscribe(cache, withValues::add);
            var _ = client.subscribe(cache, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    keysOnly.add(change);
                }

                @Override
                public boolean needsValues() {
                    return false;
                }
            });
            TextCache.put(client, cache, "k", "v");
            TextCache.put(client, cache, "k", "w");

            assertThat(withValues).hasSize(2).allMatch(change -> change.after() != null);
            assertThat(keysOnly)
                    .containsExactlyElementsOf(withValues.stream()
                            .map(change -> new Change(change.kind(), cache, change.key(), null, null, change.stamp()))
                            .toList());
        }
    }

    @Test
    void aTickAwaitsAllEarlierEvents() throws Exception {
        long cache = TextCache.create(cluster.follower());
        AtomicInteger heard = new AtomicInteger();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            var _ = client.subscribe(cache, new ChangeListener() {
                @Override
                public void changed(Change change) {
                    heard.incrementAndGet();
                }

                @Override
                public boolean isAwaited() {
                    return false;
                }
            });
            for (int i = 1; i <= 300; i++) {
                TextCache.put(cluster.follower(), cache, "k", "" + i);
                client.execute(new ControlCommand.Tick());
                assertThat(heard).hasValue(i);
            }
        }
    }

    private static int number(EntryReader reader, String key, ReadLevel level) {
        var entry = reader.get(TextCache.bytes(key), level);
        return entry == null ? -1 : Integer.parseInt(new String(entry.value().unwrap(), StandardCharsets.UTF_8));
    }

    @Test
    void readsAreMonotonicAndWithinTheStalenessBound() throws Exception {
        long cache = TextCache.create(cluster.follower());
        AtomicReferenceArray<List<Acknowledged>> acknowledged = new AtomicReferenceArray<>(KEYS);
        for (int key = 0; key < KEYS; key++) {
            TextCache.put(cluster.follower(), cache, "k" + key, "0");
            acknowledged.set(key, List.of(new Acknowledged(0, System.nanoTime())));
        }
        ExecutorService pool = Executors.newCachedThreadPool();
        AtomicBoolean stop = new AtomicBoolean();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                EntryReader reader = client.reader(cache, new NearBounds(10, BOUND))) {
            List<Future<?>> all = new ArrayList<>();
            for (int key = 0; key < KEYS; key++) {
                int mine = key;
                MemberStore store = cluster.store("m" + (key + 1));
                all.add(pool.submit(() -> {
                    for (int i = 1; !stop.get(); i++) {
                        TextCache.put(store, cache, "k" + mine, "" + i);
                        List<Acknowledged> more = new ArrayList<>(acknowledged.get(mine));
                        more.add(new Acknowledged(i, System.nanoTime()));
                        acknowledged.set(mine, more.size() > 5000 ? more.subList(1000, more.size()) : more);
                    }
                    return null;
                }));
            }
            for (ReadLevel level : List.of(ReadLevel.SESSION, ReadLevel.SESSION, ReadLevel.EVENTUAL)) {
                all.add(pool.submit(() -> {
                    int[] seen = new int[KEYS];
                    for (int i = 0; !stop.get(); i++) {
                        int key = i % KEYS;
                        int atLeast = level == ReadLevel.SESSION ? seen[key] : 0;
                        long since = System.nanoTime() - BOUND.toNanos();
                        for (Acknowledged each : acknowledged.get(key)) {
                            if (each.nanos() - since < 0) {
                                atLeast = Math.max(atLeast, each.number());
                            }
                        }
                        seen[key] = number(reader, "k" + key, level);
                        assertThat(seen[key]).isGreaterThanOrEqualTo(atLeast);
                    }
                    return null;
                }));
            }
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> all.stream().anyMatch(Future::isDone)
                            || (reader.copyHits() > 2000
                                    && acknowledged
                                                    .get(0)
                                                    .get(acknowledged.get(0).size() - 1)
                                                    .number()
                                            > 500));
            stop.set(true);
            for (Future<?> each : all) {
                each.get(30, TimeUnit.SECONDS);
            }
            for (int key = 0; key < KEYS; key++) {
                List<Acknowledged> of = acknowledged.get(key);
                int last = of.get(of.size() - 1).number();
                String name = "k" + key;
                await().atMost(BOUND.multipliedBy(2)).until(() -> number(reader, name, ReadLevel.SESSION) == last);
                assertThat(number(reader, name, ReadLevel.LINEARIZABLE)).isEqualTo(last);
            }
        } finally {
            stop.set(true);
            pool.shutdownNow();
        }
    }
}
