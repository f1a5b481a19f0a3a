package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.SecuredStore.Role;
import io.concordcache.jcache.SecuredStore.Topology;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import javax.cache.expiry.TouchedExpiryPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** Checks the JCache rows of {@code docs/guarantees.md} for each pair of configuration choices. {@code -Dtest.guarantees.only=SHARDS} selects one choice. */
@Tag("slow")
@Tag("sampled")
class GuaranteesTest {
    private static final Duration SHORT = Duration.ofMinutes(5);
    private static final Duration LONG = Duration.ofHours(5);
    private static final int ROUNDS = 12;
    private static final AtomicInteger COUNTER = new AtomicInteger();
    private static final Map<Topology, SecuredStore> STORES = new EnumMap<>(Topology.class);

    @TempDir
    private static Path directory;

    private enum Policy {
        ETERNAL,
        CREATED,
        MODIFIED,
        ACCESSED,
        TOUCHED,
        CUSTOM
    }

    private enum Altered {
        UNALTERED,
        BOUND,
        TTL,
        /** Replaces any policy by the rule of {@link Policy#ACCESSED}. */
        TO_ACCESSED
    }

    private enum AlteredWhen {
        BEFORE_OPENING,
        WHILE_OPEN
    }

    private enum Source {
        NO_SOURCE,
        LOADER,
        WRITER,
        LOADER_AND_WRITER
    }

    private enum Listener {
        NO_LISTENER,
        SYNC,
        ASYNC
    }

    private enum Format {
        JAVA,
        JSON
    }

    /** The combinations that every tier runs. */
    private static final List<List<Enum<?>>> ALWAYS = List.of(
            List.of(
                    Policy.CREATED,
                    Altered.BOUND,
                    Source.NO_SOURCE,
                    Listener.SYNC,
                    Format.JAVA,
                    Role.CLIENT,
                    Topology.SINGLE,
                    AlteredWhen.BEFORE_OPENING),
            List.of(
                    Policy.CUSTOM,
                    Altered.UNALTERED,
                    Source.NO_SOURCE,
                    Listener.ASYNC,
                    Format.JSON,
                    Role.READER,
                    Topology.SINGLE,
                    AlteredWhen.BEFORE_OPENING),
            List.of(
                    Policy.ACCESSED,
                    Altered.TTL,
                    Source.LOADER,
                    Listener.NO_LISTENER,
                    Format.JAVA,
                    Role.READER,
                    Topology.SINGLE,
                    AlteredWhen.BEFORE_OPENING),
            List.of(
                    Policy.CUSTOM,
                    Altered.BOUND,
                    Source.LOADER_AND_WRITER,
                    Listener.SYNC,
                    Format.JSON,
                    Role.MEMBER,
                    Topology.SINGLE,
                    AlteredWhen.BEFORE_OPENING));

    /** A shard authorizes readers by its own copy of the expiry, which takes more than a pair of choices to reach. */
    private static Stream<List<Enum<?>>> readersOfShards() {
        return Stream.of(Policy.CREATED, Policy.ACCESSED, Policy.TOUCHED, Policy.CUSTOM)
                .map(policy -> List.<Enum<?>>of(
                        policy,
                        policy == Policy.CREATED || policy == Policy.CUSTOM ? Altered.TO_ACCESSED : Altered.TTL,
                        Source.NO_SOURCE,
                        Listener.NO_LISTENER,
                        Format.JAVA,
                        Role.READER,
                        Topology.SHARDS,
                        AlteredWhen.WHILE_OPEN));
    }

    private static boolean isValid(List<Enum<?>> row) {
        boolean hasNoRule = row.contains(Policy.CUSTOM) || row.contains(Policy.ETERNAL);
        return !(hasNoRule && row.contains(Altered.TTL))
                && !(row.contains(Altered.UNALTERED) && row.contains(AlteredWhen.WHILE_OPEN))
                && !(row.contains(Topology.SHARDS) && row.contains(Role.MEMBER));
    }

    @AfterAll
    static void stop() {
        STORES.values().forEach(SecuredStore::close);
        STORES.clear();
    }

    @TestFactory
    Stream<DynamicTest> eachGuaranteeHolds() {
        List<List<Enum<?>>> rows = Pairwise.cover(
                Stream.concat(ALWAYS.stream(), readersOfShards()).toList(),
                GuaranteesTest::isValid,
                Policy.values(),
                Altered.values(),
                Source.values(),
                Listener.values(),
                Format.values(),
                Role.values(),
                Topology.values(),
                AlteredWhen.values());
        String only = System.getProperty("test.guarantees.only", ".*");
        return rows.stream()
                .filter(row -> row.stream().anyMatch(choice -> choice.name().matches(only)))
                .limit(Math.max(ALWAYS.size(), SampleSize.of("test.guarantees.cases", rows.size())))
                .flatMap(row -> Stream.of(
                        test(row, "single keys", Case::readsSeeEachAcknowledgedWrite),
                        test(row, "bulk", Case::bulkOperationsAreAtomic),
                        test(row, "invoke", Case::processorsWritersAndListenersSeeEachChangeOnce),
                        test(row, "iterator", Case::theIteratorReturnsEachLiveEntryOnce),
                        test(row, "expiry", Case::entriesGetTheTtlOfTheirPolicy),
                        test(row, "loads", Case::aLoadDoesNotOutliveARemoval)));
    }

    private static DynamicTest test(List<Enum<?>> row, String name, ThrowingConsumer<Case> check) {
        return DynamicTest.dynamicTest(name + " " + row, () -> {
            Topology topology = (Topology) row.get(6);
            if (!STORES.containsKey(topology)) {
                STORES.put(topology, new SecuredStore(topology, directory.resolve(topology.name())));
            }
            try (Case opened = new Case(row, STORES.get(topology))) {
                check.accept(opened);
            }
        });
    }

    private static Map<String, Integer> entries(int count, int value) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "k" + i, i -> value));
    }

    private static void eventually(Runnable assertion) {
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10)).untilAsserted(assertion::run);
    }

    /** One cache, opened by the node under test and by a peer. A reader leaves its writes to a third node. */
    private static final class Case implements AutoCloseable {
        private final List<Enum<?>> row;
        private final SecuredStore store;
        private final String name;
        private final Duration ttl;
        private final RolesFixture.Database database = new RolesFixture.Database();
        private final JCacheFixture.Recorder recorder = new JCacheFixture.Recorder();
        private final ConcordCache<String, Integer> reader;
        private final ConcordCache<String, Integer> writer;
        private final ConcordCache<String, Integer> peer;

        Case(List<Enum<?>> row, SecuredStore store) {
            this.row = row;
            this.store = store;
            name = row.get(4) + "-" + COUNTER.incrementAndGet();
            ttl = Duration.ofMinutes(has(Altered.TTL, Altered.TO_ACCESSED) ? 60 : 30);
            open(store.peer).close();
            if (!has(Altered.UNALTERED) && has(AlteredWhen.BEFORE_OPENING)) {
                Definitions.change(store.peer.store(), name, this::alter, () -> "an operator");
            }
            awaitShards();
            peer = open(store.peer);
            reader = open(store.manager((Role) row.get(5)));
            writer = has(Role.READER) ? open(store.manager(Role.CLIENT)) : reader;
            if (!has(Listener.NO_LISTENER)) {
                reader.registerCacheEntryListener(recorder.configuration(has(Listener.SYNC)));
            }
            if (has(AlteredWhen.WHILE_OPEN)) {
                Definitions.change(store.peer.store(), name, this::alter, () -> "an operator");
                Stream.of(peer, reader, writer).forEach(Case::pollDefinitions);
                awaitShards();
            }
        }

        /** Saves the wait for the node's next poll. */
        private static void pollDefinitions(Cache<?, ?> cache) {
            ConcordCacheManager manager = cache.getCacheManager().unwrap(ConcordCacheManager.class);
            DefinitionPoller poller = new DefinitionPoller(manager.store());
            poller.add(manager);
            poller.poll();
            poller.remove(manager);
        }

        private void awaitShards() {
            if (has(Topology.SHARDS)) {
                store.awaitBalanced();
            }
        }

        private boolean expiresBy(Policy... anyOf) {
            return has(Altered.TO_ACCESSED) ? List.of(anyOf).contains(Policy.ACCESSED) : has(anyOf);
        }

        private boolean has(Enum<?>... anyOf) {
            return Stream.of(anyOf).anyMatch(row::contains);
        }

        private CacheDefinition alter(CacheDefinition now) {
            if (has(Altered.TO_ACCESSED)) {
                Expiry idle = Expiry.after(ttl.toMillis());
                TreeMap<String, String> attributes = new TreeMap<>(now.attributes());
                attributes.put(ExpiryAttribute.NAME, ExpiryAttribute.BY_RULE);
                return new CacheDefinition(
                        name,
                        new ExpiryRule(idle, idle, Expiry.UNCHANGED),
                        now.maxEntries(),
                        now.maxBytes(),
                        attributes);
            }
            ExpiryRule rule = now.expiry();
            ExpiryRule next = new ExpiryRule(alter(rule.onCreation()), alter(rule.onAccess()), alter(rule.onUpdate()));
            return new CacheDefinition(name, next, 54_321, now.maxBytes(), now.attributes());
        }

        private Expiry alter(Expiry now) {
            return has(Altered.TTL) && !now.equals(Expiry.UNCHANGED) ? Expiry.after(ttl.toMillis()) : now;
        }

        @SuppressWarnings("unchecked") // a class literal has no type arguments
        private ConcordCache<String, Integer> open(CacheManager manager) {
            ExpiryPolicy policy = switch ((Policy) row.get(0)) {
                case ETERNAL -> new EternalExpiryPolicy();
                case CREATED -> new CreatedExpiryPolicy(CustomExpiryPolicy.TTL);
                case MODIFIED -> new ModifiedExpiryPolicy(CustomExpiryPolicy.TTL);
                case ACCESSED -> new AccessedExpiryPolicy(CustomExpiryPolicy.TTL);
                case TOUCHED -> new TouchedExpiryPolicy(CustomExpiryPolicy.TTL);
                case CUSTOM -> new CustomExpiryPolicy();
            };
            var configuration = JCacheFixture.types().expiry(new SingletonFactory<>(policy));
            if (has(Source.LOADER, Source.LOADER_AND_WRITER)) {
                configuration.readThrough(new SingletonFactory<>(database));
            }
            if (has(Source.WRITER, Source.LOADER_AND_WRITER)) {
                configuration.writeThrough(new SingletonFactory<>(database));
            }
            return manager.createCache(name, configuration.build()).unwrap(ConcordCache.class);
        }

        /** Runs the rounds on two nodes, and the check until both have finished. */
        private void race(ObjIntConsumer<Cache<String, Integer>> round, Runnable check) throws Exception {
            List<RolesFixture.Call<Boolean>> calls = Stream.of(0, 1)
                    .map(node -> new RolesFixture.Call<>(() -> {
                        IntStream.range(0, ROUNDS).forEach(i -> round.accept(node == 0 ? writer : peer, 2 * i + node));
                        return true;
                    }))
                    .toList();
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        boolean isDone = calls.stream().allMatch(RolesFixture.Call::isDone);
                        check.run();
                        return isDone;
                    });
            for (RolesFixture.Call<Boolean> call : calls) {
                assertThat(call.get()).isTrue();
            }
        }

        void readsSeeEachAcknowledgedWrite() throws Exception {
            assertThat(reader.containsKey("a")).isFalse();
            assertThat(writer.replace("a", 0)).isFalse();
            assertThat(writer.putIfAbsent("a", 1)).isTrue();
            assertThat(peer.putIfAbsent("a", 2)).isFalse();
            assertThat(reader.get("a")).isEqualTo(1);
            assertThat(peer.getAndReplace("a", 2)).isEqualTo(1);
            assertThat(reader.get("a")).isEqualTo(2);
            Cache<String, Integer> byValue = writer;
            assertThat(byValue.replace("a", 1, 3)).isFalse();
            assertThat(byValue.replace("a", 2, -1)).isTrue();
            List<Integer> replaced = Collections.synchronizedList(new ArrayList<>());
            race((cache, value) -> replaced.add(cache.getAndPut("a", value)), () -> {});
            replaced.add(peer.getAndRemove("a"));
            assertThat(replaced).doesNotContainNull().doesNotHaveDuplicates();
            assertThat(reader.containsKey("a")).isFalse();
        }

        void bulkOperationsAreAtomic() throws Exception {
            Set<String> keys = entries(4, 0).keySet();
            boolean mayRemove = !has(Source.LOADER, Source.LOADER_AND_WRITER); // a miss would read the database
            writer.putAll(entries(4, -1));
            race(
                    (cache, value) -> {
                        if (mayRemove && value % 5 == 0) {
                            cache.removeAll(keys);
                        }
                        cache.putAll(entries(4, value));
                    },
                    () -> {
                        Map<String, Integer> seen = reader.getAll(keys);
                        if (!seen.isEmpty() && !has(Topology.SHARDS)) {
                            assertThat(seen).isEqualTo(entries(4, Collections.max(seen.values())));
                        }
                    });
            if (!expiresBy(Policy.ETERNAL)) {
                keys.forEach(key -> assertTtl(key, ttl));
            }
            writer.clear();
            assertThat(keys).noneMatch(reader::containsKey);
            peer.putAll(entries(4, 0));
            writer.removeAll();
            assertThat(keys).noneMatch(reader::containsKey);
        }

        void processorsWritersAndListenersSeeEachChangeOnce() throws Exception {
            writer.put("a", 0);
            race(
                    (cache, value) -> cache.invoke("a", (entry, arguments) -> {
                        entry.setValue(entry.getValue() + 1);
                        return null;
                    }),
                    () -> {});
            assertThat(reader.get("a")).isEqualTo(2 * ROUNDS);
            if (has(Source.WRITER, Source.LOADER_AND_WRITER)) {
                assertThat(database.writes).hasValue(2 * ROUNDS + 1);
                assertThat(database.rows).containsEntry("a", 2 * ROUNDS);
            }
            if (!has(Listener.NO_LISTENER)) {
                List<String> expected = new ArrayList<>(List.of("CREATED a null->0"));
                IntStream.range(0, 2 * ROUNDS).forEach(i -> expected.add("UPDATED a " + i + "->" + (i + 1)));
                eventually(() -> assertThat(recorder.events).isEqualTo(expected));
            }
        }

        void theIteratorReturnsEachLiveEntryOnce() {
            Set<String> keys = entries(4, 0).keySet();
            peer.putAll(entries(4, 0));
            Iterator<Cache.Entry<String, Integer>> iterator = reader.iterator();
            List<String> seen = new ArrayList<>(List.of(iterator.next().getKey()));
            keys.forEach(key -> peer.touch(key, Duration.ofMillis(500)));
            if (iterator.hasNext()) { // prefetches the rest
                seen.add(iterator.next().getKey());
            }
            List<String> live =
                    keys.stream().filter(key -> peer.touch(key, SHORT)).toList();
            peer.put("clock", 0, Duration.ofMillis(500));
            eventually(() -> assertThat(reader.containsKey("clock")).isFalse());
            assertThat(peer.containsKey("clock")).isFalse();
            iterator.forEachRemaining(entry -> seen.add(entry.getKey()));
            assertThat(seen).doesNotHaveDuplicates();
            assertThat(live).isSubsetOf(seen);
        }

        private void assertTtl(String key, Duration expected) {
            assertThat(peer.remainingTtl(key).orElseThrow())
                    .as(key)
                    .isBetween(expected.minusMinutes(2), expected.plusMinutes(1));
        }

        void entriesGetTheTtlOfTheirPolicy() {
            Stream.of("put", "putAll", "replace", "far").forEach(key -> peer.put(key, 0, SHORT));
            writer.put("put", 1);
            writer.replace("replace", 1);
            writer.putAll(Map.of("putAll", 1, "new by putAll", 1));
            writer.put("new by put", 1);
            writer.putIfAbsent("new by putIfAbsent", 1);
            Stream.of("put", "putAll", "replace")
                    .forEach(key -> assertTtl(key, expiresBy(Policy.MODIFIED, Policy.TOUCHED) ? ttl : SHORT));
            if (!expiresBy(Policy.ETERNAL)) {
                Stream.of("put", "putAll", "putIfAbsent").forEach(call -> assertTtl("new by " + call, ttl));
            }
            if (has(Role.READER)) {
                assertThatThrownBy(() -> reader.touch("put", Duration.ofSeconds(1)))
                        .isInstanceOf(CacheRejectedException.class);
            }
            Set<String> longer = entries(6, 0).keySet();
            longer.forEach(key -> peer.put(key, 0, LONG));
            longer.forEach(key -> assertThat(reader.get(key)).isZero());
            boolean isShortened =
                    expiresBy(Policy.ACCESSED, Policy.TOUCHED) || (expiresBy(Policy.CUSTOM) && !has(Role.READER));
            longer.forEach(key -> assertTtl(key, isShortened ? ttl : LONG));
            peer.put("near", 0, Duration.ofSeconds(25));
            assertThat(reader.getAll(Set.of("near", "far"))).hasSize(2);
            reader.close();
            if (expiresBy(Policy.ACCESSED, Policy.TOUCHED, Policy.CUSTOM)) {
                // A follower that holds a lease may not have applied an extension yet.
                eventually(() -> Stream.of("near", "far").forEach(key -> assertTtl(key, ttl)));
            } else {
                assertTtl("far", SHORT);
            }
        }

        void aLoadDoesNotOutliveARemoval() {
            database.afterRead.set(() -> peer.remove("k"));
            assertThat(has(Source.LOADER, Source.LOADER_AND_WRITER) ? writer.get("k") : writer.get("k", database::load))
                    .isEqualTo(1);
            assertThat(reader.containsKey("k")).isFalse();
        }

        @Override
        public void close() {
            reader.close();
            writer.close();
            store.peer.destroyCache(name);
        }
    }
}
