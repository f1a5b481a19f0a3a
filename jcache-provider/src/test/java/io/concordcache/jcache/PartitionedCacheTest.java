package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.RolesFixture.Call;
import io.concordcache.jcache.RolesFixture.Database;
import io.concordcache.jcache.RolesFixture.Gate;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.CacheException;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.AccessedExpiryPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JCache on two clients of three shards. */
@Tag("slow")
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartitionedCacheTest {
    private static final String PARTITIONED = "caches.default.partitioned=true";
    private static final Map<String, Integer> ENTRIES =
            IntStream.range(0, 30).boxed().collect(Collectors.toUnmodifiableMap(i -> "k" + i, i -> i));
    private static final Set<String> KEYS = ENTRIES.keySet();

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final AtomicInteger counter = new AtomicInteger();
    private ShardedCluster cluster;
    private ConcordCacheManager first;
    private ConcordCacheManager second;
    private ConcordCache<String, Integer> here;
    private ConcordCache<String, Integer> there;

    @BeforeAll
    void start() throws IOException {
        cluster = ShardedCluster.start("b", "c");
        first = connect(PARTITIONED);
        second = connect(PARTITIONED + "&limits.key=2KB"); // other settings, so that it has its own connections
    }

    @AfterAll
    void stop() {
        provider.close();
        cluster.close();
    }

    private ConcordCacheManager connect(String settings) {
        return connect("2s", settings);
    }

    private ConcordCacheManager connect(String timeout, String settings) {
        URI uri =
                URI.create("concord://" + member("home").address() + "?operation-timeout=" + timeout + "&" + settings);
        return provider.getCacheManager(uri, null).unwrap(ConcordCacheManager.class);
    }

    private Member member(String shard) {
        return cluster.group(shard).members().get(0);
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private void open(ConcordConfiguration.Builder<String, Integer> configuration) {
        String name = "cache-" + counter.incrementAndGet();
        here = first.createCache(name, configuration.build()).unwrap(ConcordCache.class);
        there = second.createCache(name, configuration.build()).unwrap(ConcordCache.class);
        cluster.awaitBalanced();
    }

    private static ConcordConfiguration.Builder<String, Integer> types() {
        return JCacheFixture.types();
    }

    private long partitionId(String cache) {
        return Partition.idOf(first.store().cache(cache).id());
    }

    private SlotSet slotsOf(String shard, String cache) {
        return cluster.group(shard)
                .store(member(shard).id())
                .shardState()
                .partition(partitionId(cache))
                .owned();
    }

    private Set<String> keysOn(String shard) {
        SlotSet slots = slotsOf(shard, here.getName());
        Set<String> keys = KEYS.stream()
                .filter(key -> slots.contains(here.components().codec.slotOf(key)))
                .collect(Collectors.toSet());
        assertThat(keys).as("keys on %s", shard).isNotEmpty();
        return keys;
    }

    private Map<String, Integer> iterated() {
        Map<String, Integer> found = new HashMap<>();
        there.forEach(
                entry -> assertThat(found.put(entry.getKey(), entry.getValue())).isNull());
        return found;
    }

    @Test
    void readsExtendEntriesOnAllShardsAndKeepOtherClientsWarm() {
        open(types().expiry(AccessedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.THIRTY_MINUTES)));
        ENTRIES.forEach((key, value) -> here.put(key, value, Duration.ofMinutes(10)));
        await().until(() -> localHitsThere() == KEYS.size());

        assertThat(here.getAll(KEYS)).isEqualTo(ENTRIES);
        here.close();

        assertThat(localHitsThere()).isGreaterThanOrEqualTo(KEYS.size() - 3); // a lease may lapse on each shard
        assertThat(KEYS).allMatch(key -> there.remainingTtl(key).orElseThrow().toMinutes() >= 29);
    }

    private long localHitsThere() {
        long before = there.nearCacheStatistics().copyHits();
        KEYS.forEach(there::containsKey);
        return there.nearCacheStatistics().copyHits() - before;
    }

    @Test
    void bulkCallsAndIterationSpanTheShards() {
        open(types());
        here.putAll(ENTRIES);

        assertThat(there.getAll(KEYS)).isEqualTo(ENTRIES);
        assertThat(iterated()).isEqualTo(ENTRIES);
        here.removeAll(keysOn("b"));
        assertThat(iterated()).hasSize(keysOn("home").size() + keysOn("c").size());
        here.clear();
        assertThat(there.getAll(KEYS)).isEmpty();
        here.putAll(ENTRIES);
        here.removeAll();
        assertThat(iterated()).isEmpty();
    }

    @Test
    void asynchronousCallsApplyInCallOrder() {
        open(types());
        AsyncCallsTest.callInOrder(here, 100).run();
    }

    @Test
    void invalidateIfRemovesEntriesAndRefusesLoadsOnEveryShard() {
        open(types());
        here.putAll(ENTRIES);
        assertThat(there.invalidateIf(key -> !key.equals("k0"))).isEqualTo(KEYS.size() - 1);
        assertThat(here.remove("k0")).isTrue();
        assertThat(here.getAll(KEYS)).isEmpty();

        List<Load<Integer>> loads = KEYS.stream().map(here::beginLoad).toList();
        assertThat(there.invalidateIf(KEYS::contains)).isZero();
        assertThat(loads).noneMatch(load -> load.store(1));
    }

    @Test
    void concurrentProcessorsLoseNoUpdate() throws Exception {
        open(types());
        List<Call<Boolean>> calls = new ArrayList<>();
        for (ConcordCache<String, Integer> cache : List.of(here, here, there, there)) {
            calls.add(new Call<>(() -> {
                for (int i = 0; i < 3; i++) {
                    cache.invokeAll(KEYS, (entry, arguments) -> {
                                entry.setValue(entry.exists() ? entry.getValue() + 1 : 1);
                                return true;
                            })
                            .values()
                            .forEach(result -> assertThat(result.get()).isTrue());
                }
                return true;
            }));
        }
        for (Call<Boolean> call : calls) {
            call.get();
        }

        assertThat(there.getAll(KEYS).values()).hasSize(KEYS.size()).containsOnly(12);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listenersGetTheEventsOfEachKeyInOrder(boolean synchronous) {
        open(types());
        Events local = Events.of(here, synchronous);
        Events remote = Events.of(there, synchronous);

        here.putAll(ENTRIES);
        for (String key : KEYS) {
            here.put(key, -1);
            if (synchronous) {
                assertThat(local.byKey.get(key)).containsExactly("CREATED", "UPDATED");
            }
        }
        here.removeAll(KEYS);

        if (synchronous) {
            local.assertEachKeyHas("CREATED", "UPDATED", "REMOVED");
        }
        await().untilAsserted(() -> local.assertEachKeyHas("CREATED", "UPDATED", "REMOVED"));
        await().untilAsserted(() -> remote.assertEachKeyHas("CREATED", "UPDATED", "REMOVED"));
    }

    @Test
    void entriesExpireOnEveryShard() {
        open(types().timeToLive(Duration.ofMillis(500)));
        Events events = Events.of(there, false);

        here.putAll(ENTRIES);

        await().untilAsserted(() -> events.assertEachKeyHas("CREATED", "EXPIRED"));
        assertThat(there.getAll(KEYS)).isEmpty();
    }

    @Test
    void readThroughStoresItsLoadsFromTheStart() {
        Database database = new Database();
        database.rows.putAll(ENTRIES);
        open(types().readThrough(new SingletonFactory<>(database)));

        KEYS.forEach(here::get);
        assertThat(iterated()).isEqualTo(ENTRIES);
        here.clear();
        assertThat(here.getAll(KEYS)).isEqualTo(ENTRIES);
        assertThat(iterated()).isEqualTo(ENTRIES);
    }

    @Test
    void aRemovalDuringABulkLoadRefusesOnlyItsKeys() {
        Database database = new Database();
        database.rows.putAll(ENTRIES);
        open(types().readThrough(new SingletonFactory<>(database)));
        Set<String> removed =
                Set.of(keysOn("b").iterator().next(), keysOn("home").iterator().next());
        database.afterRead.set(() -> there.removeAll(removed));

        assertThat(here.getAll(KEYS)).isEqualTo(ENTRIES);

        assertThat(iterated().keySet()).doesNotContainAnyElementsOf(removed).containsAll(keysOn("c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"home", "b"})
    void aLoadSinceAMarkIsRefusedAfterARemovalOrAClear(String shard) {
        open(types());
        here.putAll(ENTRIES);
        here.clear();
        List<String> keys = List.copyOf(keysOn(shard));
        LoadMark mark = first.mark();
        there.remove(keys.get(0));
        here.put("later", 1);

        assertThat(here.beginLoadSince(keys.get(0), mark).store(1)).isFalse();
        assertThat(here.beginLoadSince(keys.get(1), mark).store(1)).isTrue();
        there.clear();
        assertThat(here.beginLoadSince(keys.get(1), mark).store(1)).isFalse();
    }

    @Test
    void aReloadReplacesTheEntryOnEveryShard() {
        open(types());
        there.putAll(ENTRIES);

        assertThat(KEYS).allMatch(key -> here.beginReload(key, Duration.ZERO).store(-1));

        assertThat(there.getAll(KEYS).values()).containsOnly(-1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBulkWriteWaitsForALockedKeyAndAppliesTheOthersOnce(boolean isPut) throws Exception {
        Database database = new Database();
        open(types().writeThrough(new SingletonFactory<>(database)));
        here.putAll(ENTRIES);
        Events events = Events.of(here, true);
        String locked = keysOn("c").iterator().next();
        Gate gate = new Gate();
        database.afterWrite.set(gate);
        Call<Integer> holder = new Call<>(() -> there.getAndPut(locked, -1));
        gate.awaitReached();

        Call<Boolean> bulk = new Call<>(() -> {
            if (isPut) {
                here.putAll(ENTRIES);
            } else {
                here.removeAll(KEYS);
            }
            return true;
        });
        bulk.awaitLockOrEnd();
        assertThat(bulk.isDone()).isFalse();
        gate.release();
        holder.get();
        bulk.get();

        assertThat(iterated()).isEqualTo(isPut ? ENTRIES : Map.of());
        assertThat(KEYS).allMatch(key -> events.byKey.get(key).size() == (key.equals(locked) ? 2 : 1));
    }

    @Test
    void aShardThatStopsDuringAnIterationFailsItWithACacheException() {
        open(types());
        here.putAll(ENTRIES);
        var entries = here.iterator(); // has listed one shard
        List<String> stopped = List.of("b", "c");
        stopped.forEach(shard -> cluster.group(shard).stop(member(shard).id()));
        try {
            assertThatThrownBy(() -> entries.forEachRemaining(entry -> {}))
                    .isInstanceOf(CacheUnavailableException.class);
        } finally {
            stopped.forEach(shard -> cluster.group(shard).startMember(member(shard)));
        }
        for (ConcordCache<String, Integer> cache : List.of(here, there)) {
            await().atMost(Duration.ofSeconds(20))
                    .ignoreExceptionsInstanceOf(CacheUnavailableException.class)
                    .until(() -> cache.getAll(KEYS).equals(ENTRIES));
        }
    }

    @Test
    void aShardThatIsDownHoldsBackOnlyItsOwnInvalidations() {
        open(types());
        ConcordCache<String, Integer> cleared = here;
        cleared.putAll(ENTRIES);
        open(types());
        here.putAll(ENTRIES);
        var composite = first.createCache(
                "composite",
                ConcordConfiguration.builder(Object.class, Integer.class).build());
        cluster.awaitBalanced();
        SlotSet downSlots = slotsOf("c", "composite");
        Set<String> down = keysOn("c");
        String stale = down.iterator().next();
        List<String> healthy = List.copyOf(keysOn("b"));
        DeferredInvalidations deferred = first.unwrap(DeferredInvalidations.class);
        LocalCluster shard = cluster.group("c");
        shard.stop(member("c").id());
        try {
            assertThatThrownBy(() -> here.remove(stale)).matches(DeferredInvalidations::isTransient);
            deferred.invalidate(here.getName(), stale);
            deferred.invalidate(here.getName(), healthy.get(0));
            deferred.clear(cleared.getName());

            assertThat(here.get(healthy.get(0))).isNull();
            assertThat(here.get(healthy.get(1))).isNotNull();
            assertThat(cleared.getAll(Set.copyOf(healthy))).isEmpty();
            here.put(healthy.get(0), -1);
            cleared.put(healthy.get(0), -1);
            assertThatThrownBy(() -> here.get(stale)).matches(DeferredInvalidations::isTransient);
            assertThatThrownBy(() -> cleared.get(stale)).matches(DeferredInvalidations::isTransient);
            await().until(first.store()::isDegraded);
            for (String part : KEYS) {
                List<String> key = new ArrayList<>(List.of(part, part)); // has several legacy encodings
                if (!downSlots.contains(first.openCache("composite").codec.slotOf(key))) {
                    composite.put(key, 1);
                }
            }
        } finally {
            shard.startMember(member("c"));
        }

        await().atMost(Duration.ofSeconds(20))
                .until(() -> !deferred.hasPending() && !first.store().isDegraded());
        await().until(() -> !second.store().isDegraded());
        assertThat(there.get(stale)).isNull();
        assertThat(there.getAll(down)).hasSize(down.size() - 1);
        assertThat(there.get(healthy.get(0))).isEqualTo(-1);
        assertThat(cleared.getAll(KEYS)).isEqualTo(Map.of(healthy.get(0), -1));
    }

    @Test
    void anAmendmentKeepsThePartitioningAndIsMadeOnce() {
        first.createCache("amended", types().build()).putAll(ENTRIES);
        ConcordCacheManager changed = connect("caches.amended.max-entries=500");
        changed.createCache("amended", types().build()).close();
        CacheDefinition once = first.store().cache("amended").definition();

        assertThat(changed.createCache("amended", types().build()).getAll(KEYS)).isEqualTo(ENTRIES);

        assertThat(once).matches(CacheDefinition::isPartitioned).matches(Amendment::isIn);
        assertThat(first.store().cache("amended").definition()).isEqualTo(once);
    }

    @Test
    void anotherValueForAnExistingCacheIsReported() {
        connect("caches.fixed.partitioned=false").createCache("fixed", types().build());
        try (LogLines log = new LogLines(DefinitionRequest.class.getName())) {
            first.createCache("fixed", types().build());
            var _ = second.getCache("fixed");

            assertThat(log.all()).hasSize(2).allMatch(line -> line.contains("export the cache, destroy it"));
        }
        assertThat(first.store().cache("fixed").definition())
                .matches(definition -> !definition.isPartitioned() && !Amendment.isIn(definition));
    }

    @Test
    void aCacheThatIsKeptOnTheHomeShardSkipsTheDefaultAndRefusesItsName() {
        first.keepOnHomeShard("toggles");
        first.createCache("toggles", types().build());
        assertThat(first.store().cache("toggles").definition().isPartitioned()).isFalse();

        ConcordCacheManager byName = connect("caches.switches.partitioned=true");
        assertThatThrownBy(() -> byName.keepOnHomeShard("switches"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("caches.switches.partitioned");
        byName.createCache("switches", types().build());
        first.keepOnHomeShard("switches");
        assertThatThrownBy(() -> first.getCacheAsDefined("switches")).hasMessageContaining("stay on the home shard");
    }

    @Test
    void anEmbeddedMemberCreatesOrdinaryCachesAndCannotOpenPartitionedOnes() throws IOException {
        String address = FreePorts.address();
        ConcordCacheManager member = provider.getCacheManager(
                        URI.create("concord:local?cluster.name=embedded&members=" + address + "&" + PARTITIONED), null)
                .unwrap(ConcordCacheManager.class);
        member.createCache("ordinary", types().build()).put("k", 1);
        provider.getCacheManager(URI.create("concord://" + address + "?cluster.name=embedded&" + PARTITIONED), null)
                .createCache("spread", types().build());

        assertThatThrownBy(() -> member.getCache("spread"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("'spread' is partitioned");
        assertThatThrownBy(() -> member.createCache("spread", types().build()))
                .hasMessageContaining("'spread' is partitioned");
    }

    private static final class Events
            implements CacheEntryCreatedListener<String, Integer>,
                    CacheEntryUpdatedListener<String, Integer>,
                    CacheEntryRemovedListener<String, Integer>,
                    CacheEntryExpiredListener<String, Integer> {
        final Map<String, List<String>> byKey = new ConcurrentHashMap<>();

        static Events of(ConcordCache<String, Integer> cache, boolean synchronous) {
            Events events = new Events();
            cache.registerCacheEntryListener(
                    new MutableCacheEntryListenerConfiguration<>(() -> events, null, false, synchronous));
            return events;
        }

        void assertEachKeyHas(String... types) {
            assertThat(KEYS).allSatisfy(key -> assertThat(byKey.get(key)).containsExactly(types));
        }

        @Override
        public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {
            events.forEach(event -> byKey.computeIfAbsent(event.getKey(), key -> new CopyOnWriteArrayList<>())
                    .add(event.getEventType().name()));
        }

        @Override
        public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {
            onCreated(events);
        }

        @Override
        public void onRemoved(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {
            onCreated(events);
        }

        @Override
        public void onExpired(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {
            onCreated(events);
        }
    }

    @Test
    void aWriteThroughCreationSurvivesTheMoveOfItsKey() throws Exception {
        Database database = new Database();
        open(types().writeThrough(new SingletonFactory<>(database)));
        String key = keysOn("c").iterator().next();
        Gate gate = new Gate();
        database.afterWrite.set(gate);
        // The key lock lasts for twice the operation timeout, and must outlast the moves of all caches.
        try (ConcordCacheManager manager = connect("60s", PARTITIONED)) {
            var cache = manager.createCache(
                    here.getName(),
                    types().writeThrough(new SingletonFactory<>(database)).build());
            Call<Boolean> creation = new Call<>(() -> cache.putIfAbsent(key, 1));
            gate.awaitReached();
            cluster.admin().remove("c");
            cluster.awaitBalanced();
            gate.release();

            assertThat(creation.get()).isTrue();
            assertThat(there.get(key)).isEqualTo(1);
        } finally {
            cluster.admin().add("c", cluster.group("c").members());
            cluster.awaitBalanced();
        }
    }

    @Test
    void aLoadDoesNotReplaceALaterWriteOnAShardWhoseClockIsBehind() {
        Database database = new Database();
        open(types().writeThrough(new SingletonFactory<>(database)));
        String key = keysOn("b").iterator().next();
        long ahead = Stamp.next(0, System.currentTimeMillis() + 700);
        // The step fails, but sets the home shard's clock forward.
        first.store().execute(new Command.Sharding(new ShardCommand.Activate(0, 0, 0, ahead)));
        here.put(keysOn("home").iterator().next(), 0);

        Load<Integer> load = here.beginLoad(key);
        there.put(key, 2);

        assertThat(load.store(1)).isFalse();
        assertThat(there.get(key)).isEqualTo(2);
        assertThat(here.beginReload(key, Duration.ZERO).store(3)).isTrue();
        assertThat(there.get(key)).isEqualTo(3);
    }

    @Test
    void getAllUsesTheNearCachesOfAllShards() {
        open(types());
        there.putAll(ENTRIES);
        await().untilAsserted(() -> {
            long before = here.nearCacheStatistics().copyHits();
            assertThat(here.getAll(KEYS)).isEqualTo(ENTRIES);
            assertThat(here.nearCacheStatistics().copyHits() - before).isEqualTo(KEYS.size());
        });

        there.put("k1", -1);
        assertThat(here.getAll(KEYS)).containsEntry("k1", -1).hasSameSizeAs(ENTRIES);
    }
}
