package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.config.CacheOwnership;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ResultFloor;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.definition.ResultFloorChange;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lookups of annotated methods while the floor of their cache changes. */
class ResultFilterTest {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final ConcordCacheManager manager = provider.getCacheManager(
                    URI.create("concord:local?cluster.name=floors"), null)
            .unwrap(ConcordCacheManager.class);
    private final CacheStore store = manager.store();

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private final ConcordCache<String, String> cache = manager.createCache(
                    "c",
                    ConcordConfiguration.builder(String.class, String.class).build())
            .unwrap(ConcordCache.class);

    private final AnnotationSupport results = new AnnotationSupport(cache);

    @AfterEach
    void close() {
        provider.close();
    }

    private Object lookUp() {
        return results.get("k", ValueType.any(), null);
    }

    private void assertHitsAgain() {
        assertThat(results.getOrLoad("k", ValueType.any(), null, () -> "new")).isEqualTo("new");
        assertThat(lookUp()).isEqualTo("new");
    }

    @Test
    void aLoadDoesNotReturnAnEntryThatIsRestoredWhileItRuns(@TempDir Path directory) {
        cache.put("k", "old");
        Backup.take(store, directory.resolve("backup"), bytes -> {});
        cache.remove("k");

        Object loaded = results.getOrLoad("k", ValueType.any(), null, () -> {
            Backup.replace(store, directory.resolve("backup"), entries -> {});
            return "new";
        });

        assertThat(loaded).isEqualTo("new");
        assertHitsAgain();
    }

    @Test
    void aChangeOfTheDatabaseDiscardsOnlyTheResultsOfItsApplication() {
        cache.put("k", "old");
        assertThat(lookUp()).isEqualTo("old");
        CacheDefinition plain = store.cache("c").definition();
        for (String owner : List.of("", "other")) {
            CacheDefinition named = new CacheDefinition(
                    "of-" + owner, plain.expiry(), plain.maxEntries(), plain.maxBytes(), plain.attributes());
            store.execute(
                    new ControlCommand.CreateCache(CacheOwnership.of(owner).mark(named)));
        }

        AnnotationSupport.discardResults(manager);

        assertThat(lookUp()).isNull();
        assertThat(cache.get("k")).isEqualTo("old");
        assertHitsAgain();
        assertThat(Amendment.resultFloor(store.cache("of-").definition())).isNotEqualTo(ResultFloor.NONE);
        assertThat(Amendment.resultFloor(store.cache("of-other").definition())).isEqualTo(ResultFloor.NONE);
    }

    @Test
    void resultsAreDiscardedOnceForEachStateOfAMigrationHistory() {
        assertThat(AnnotationSupport.discardResultsIfMigrated(manager, Map.of()))
                .isFalse();
        assertThat(AnnotationSupport.discardResultsIfMigrated(manager, null)).isFalse();
        assertThat(store.cache(MigrationRecords.CACHE)).isNull();

        for (String state : List.of("first", "second", "first")) {
            cache.put("k", "old");
            AnnotationSupport.discardResultsIfMigrated(manager, Map.of("history", state));
            assertThat(lookUp()).isNull();
            assertHitsAgain();
            AnnotationSupport.discardResultsIfMigrated(manager, Map.of("history", state));
            assertThat(lookUp()).isEqualTo("new");
        }

        AnnotationSupport.discardResultsIfMigrated(manager, null);
        assertThat(lookUp()).as("if a known history cannot be read").isNull();
        assertThat(manager.getCacheNames()).containsExactly("c");
    }

    /** An instance that starts after a rollback may read an entry before those that have detected it raise the floor. */
    @Test
    void aFloorThatAnotherInstanceRaisesCoversEntriesThatWereAccepted() {
        cache.put("k", "old");
        assertThat(lookUp()).isEqualTo("old");

        ResultFloorChange.apply(store, "c", _ -> new ResultFloor(store.lastStamp(), 0), "rollback");
        DefinitionPoller.of(manager.node()).poll();

        assertThat(lookUp()).isNull();
        assertHitsAgain();
    }
}
