package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.KeyedEntities.Keyed;
import io.concordcache.raft.fuzz.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.hibernate.stat.Statistics;

/** Where and how {@link KeyedRound}s run. */
record KeyedSetup(Layout layout, Mode mode, Set<Trait> traits) {
    enum Trait {
        /** Otherwise only queries are cached. */
        CACHED_ENTITIES,
        /** The one setting that caches everything, for queries without a hint. */
        AUTOMATIC,
        /** Node 1 runs an older version of the application, with another layout. */
        OLDER_VERSION,
        /** Node 1 only writes, as far as queries are concerned. */
        WRITER_WITHOUT_QUERY_CACHE,
        /** Each node loses the store at times. */
        OUTAGES
    }

    KeyedSetup(Layout layout, Mode mode, Trait... traits) {
        this(layout, mode, Set.of(traits));
    }

    /** @param url of an empty database */
    InterleavedNodes open(Deployment deployment, String url) {
        return new InterleavedNodes(deployment, url, mode, this::settings);
    }

    private Map<String, ?> settings(int node) {
        Map<String, Object> settings = new HashMap<>();
        if (traits.contains(Trait.CACHED_ENTITIES)) {
            settings.put("jakarta.persistence.sharedCache.mode", "ALL");
            settings.put("hibernate.cache.default_cache_concurrency_strategy", "read-write");
        }
        if (traits.contains(Trait.AUTOMATIC)) {
            settings.put(KeyedQuery.AUTOMATIC, "true");
        }
        if (node == 1 && traits.contains(Trait.OLDER_VERSION)) {
            settings.put(Databases.MAPPING_FILE, KeyedEntities.OLDER_MAPPING);
        }
        if (node == 1 && traits.contains(Trait.WRITER_WITHOUT_QUERY_CACHE)) {
            settings.put("hibernate.cache.use_query_cache", "false");
        }
        return settings;
    }

    /** Consecutive seeds take the kinds of issues in turn. */
    private List<Event> round(long seed) {
        Class<? extends Keyed> issue = KeyedEntities.ISSUES.get(Math.floorMod(seed, KeyedEntities.ISSUES.size()));
        return KeyedRound.generate(issue, traits.contains(Trait.OUTAGES), Interleavings.random("keys", seed));
    }

    /** Returns the first seed whose round gives a wrong answer, without shrinking it. */
    OptionalLong findFailingSeed(InterleavedNodes nodes, long firstSeed, long rounds) {
        return LongStream.range(firstSeed, firstSeed + rounds)
                .filter(seed -> ScheduleRunner.run(nodes, round(seed))
                        .filter(found -> found.difference().contains("without a cache"))
                        .isPresent())
                .findFirst();
    }

    private Optional<String> findDifference(InterleavedNodes nodes, long firstSeed, long rounds) {
        return LongStream.range(firstSeed, firstSeed + rounds)
                .boxed()
                .flatMap(
                        seed -> Interleavings.search(
                                "keys", seed, 1, _ -> round(seed), events -> ScheduleRunner.run(nodes, events))
                                .stream())
                .findFirst();
    }

    void assertNoDifference(String url, int rounds) throws Exception {
        try (Deployment deployment = new Deployment(
                        layout, store -> traits.contains(Trait.OUTAGES) ? new OutageStore(store) : store);
                InterleavedNodes nodes = open(deployment, url)) {
            long firstSeed = Seeds.of("interleaved.first", toString().hashCode() & 0xfffff);
            assertThat(findDifference(nodes, firstSeed, Integer.getInteger("interleaved.rounds", rounds)))
                    .as("%s", this)
                    .isEmpty();

            long hits = sum(nodes, Statistics::getQueryCacheHitCount);
            long misses = sum(nodes, Statistics::getQueryCacheMissCount);
            long updates = sum(nodes, Statistics::getEntityUpdateCount);
            System.out.println(
                    this + ": " + hits + " query hits, " + misses + " misses, " + updates + " updates of entities");
            assertThat(updates).isPositive();
            assertThat(hits)
                    .isGreaterThan(layout == Layout.SINGLE_NODE && !traits.contains(Trait.OUTAGES) ? misses / 8 : 0);
        }
    }

    private static long sum(InterleavedNodes nodes, ToLongFunction<Statistics> counter) {
        return counter.applyAsLong(nodes.get(0).getStatistics())
                + counter.applyAsLong(nodes.get(1).getStatistics());
    }

    @Override
    public String toString() {
        return layout + " " + mode + " " + traits.stream().sorted().toList();
    }
}
