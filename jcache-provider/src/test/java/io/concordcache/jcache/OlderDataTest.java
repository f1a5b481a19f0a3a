package io.concordcache.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.cluster.Archives;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;

/**
 * Data stored by an older commit, in a directory and in a backup of it, is readable by the current code.
 *
 * <p>{@code older/9c78921.zip} was created with the classes of that commit, {@link OlderEntries}, and a program that
 * put {@link OlderEntries#all} and the entries that {@link #checkExpiringEntries} expects into a store with
 * {@code durability=disk&snapshot.entries=50}, called {@code Backup.take} and exited. Never regenerate it.
 *
 * <p>{@code older/09af6111.zip} was written the same way by release 0.2.0, with {@code snapshot.entries=120} and the
 * caches that {@link #checkAlteredDefinitions} and {@link #checkNewValueForms} describe. The directory was copied while
 * the store was idle but running, so it has a snapshot and a log tail. Never regenerate it.
 *
 * <p>{@code older/e16e0ba6.zip} has the same contents, written by release 0.3.0 at feature level 2. Guarded loads
 * filled the cache {@code few}. Never regenerate it.
 *
 * <p>{@code older/740286a3.zip} was written by release 0.4.0 at feature level 3, and adds the caches {@code updates} and
 * {@code named}. Never regenerate it.
 *
 * <p>{@code older/ca1264cb.zip} was written by release 0.5.0 at feature level 4, and adds the cache {@code inherited} and the
 * region {@code rows}. Never regenerate it.
 *
 * <p>{@code older/8cfa072e.zip} was written by release 0.6.0 at the same level, and adds the cache {@code backdated}. Never regenerate it.
 *
 * <p>{@code older/eaa78c9f.zip} has the same contents, written by release 0.7.0. Never regenerate it.
 */
@Tag("slow")
class OlderDataTest {
    private static final String RELEASE_0_2_0 = "09af6111";
    private static final String RELEASE_0_3_0 = "e16e0ba6";
    private static final String RELEASE_0_4_0 = "740286a3";
    private static final String RELEASE_0_5_0 = "ca1264cb";
    private static final String RELEASE_0_6_0 = "8cfa072e";
    private static final String RELEASE_0_7_0 = "eaa78c9f";

    /** Not serializable, so Java serialization would lose its field. */
    static class Identified {
        long id;
    }

    static class Customer extends Identified implements Serializable {
        private static final long serialVersionUID = 1;
    }

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @TempDir
    private Path temporary;

    static List<String> commits() {
        return List.of(
                "9c78921", RELEASE_0_2_0, RELEASE_0_3_0, RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0);
    }

    private void unpack(String commit) throws IOException {
        Archives.unpack(getClass(), "/older/" + commit + ".zip", temporary);
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private ConcordCacheManager start() {
        return open("concord:local?durability=disk&directory=" + temporary.resolve("directory"));
    }

    private ConcordCacheManager open(String uri) {
        return (ConcordCacheManager)
                provider.getCacheManager(URI.create(uri), getClass().getClassLoader());
    }

    @SuppressWarnings("unchecked") // entries were of these types when they were put
    private static Cache<Object, Object> cache(CacheManager manager, OlderEntries.Filled filled) {
        return manager.createCache(
                filled.cache(),
                ConcordConfiguration.builder((Class<Object>) filled.keyType(), (Class<Object>) filled.valueType())
                        .build());
    }

    /** Looks up each entry with a key constructed like the one that stored it. */
    private static void checkAll(CacheManager manager) {
        List<String> wrong = new ArrayList<>();
        for (OlderEntries.Filled filled : OlderEntries.all()) {
            Cache<Object, Object> cache = cache(manager, filled);
            filled.entries().forEach((key, value) -> compare(cache, key, value, wrong));
        }
        assertThat(wrong).isEmpty();
    }

    private static void compare(Cache<Object, Object> cache, Object key, Object value, List<String> wrong) {
        Object found = cache.get(key);
        if (!Objects.equals(found, value)) {
            wrong.add(cache.getName() + " has " + found + " for " + key + " of " + key.getClass());
        }
    }

    private static void checkExpiringEntries(CacheManager manager) {
        ConcordCache<String, Integer> ending =
                (ConcordCache<String, Integer>) manager.<String, Integer>getCache("ending");
        assertThat(ending.get("long")).isEqualTo(1);
        assertThat(ending.remainingTtl("long"))
                .hasValueSatisfying(left -> assertThat(left).isBetween(Duration.ofDays(1), Duration.ofDays(36_500)));
        assertThat(ending.get("short")).isNull();
        Cache<String, Integer> few = manager.getCache("few");
        for (int i = 0; i < 10; i++) {
            assertThat(few.get("key " + i)).isEqualTo(i);
        }
        for (int i = 10; i < 100; i++) {
            few.put("key " + i, i);
        }
        await().untilAsserted(() -> assertThat(few).hasSizeLessThanOrEqualTo(10));
    }

    @ParameterizedTest
    @MethodSource("commits")
    void aDirectoryKeepsAllEntries(String commit) throws IOException {
        unpack(commit);
        CacheManager first = start();
        checkAll(first);
        checkExpiringEntries(first);
        for (OlderEntries.Filled filled : OlderEntries.all()) {
            Map.Entry<Object, Object> any =
                    filled.entries().entrySet().iterator().next();
            first.getCache(filled.cache()).put(any.getKey(), any.getValue());
        }
        first.close();
        checkAll(start());
    }

    @ParameterizedTest
    @MethodSource("commits")
    void aBackupKeepsAllEntries(String commit) throws IOException {
        unpack(commit);
        ConcordCacheManager manager = open("concord:local?cluster.name=restored");
        assertThat(Backup.restore(manager.store(), temporary.resolve("backup"), restored -> {})
                        .leftOut())
                .allMatch(CacheDefinition::isRegion);
        checkAll(manager);
        checkExpiringEntries(manager);
    }

    @ParameterizedTest
    @MethodSource("commits")
    void differentlyConstructedKeysFindTheSameEntries(String commit) throws IOException {
        unpack(commit);
        CacheManager manager = start();
        List<String> wrong = new ArrayList<>();
        for (String name : List.of("keys", "other-keys")) {
            Cache<Object, Object> cache = manager.getCache(name);
            List<Object> keys = name.equals("keys") ? OlderEntries.otherKeys() : OlderEntries.keys();
            for (int i = 0; i < keys.size(); i++) {
                compare(cache, keys.get(i), "value " + i, wrong);
            }
        }
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_2_0, RELEASE_0_3_0, RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0})
    void aDirectoryKeepsAlteredDefinitionsAndNewValueForms(String commit) throws IOException {
        unpack(commit);
        ConcordCacheManager manager = start();
        checkAlteredDefinitions(manager);
        checkNewValueForms(manager);
    }

    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_2_0, RELEASE_0_3_0, RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0})
    void aBackupKeepsAlteredDefinitionsAndNewValueForms(String commit) throws IOException {
        unpack(commit);
        ConcordCacheManager manager = open("concord:local?cluster.name=restored");
        Backup.restore(manager.store(), temporary.resolve("backup"), restored -> {});
        checkAlteredDefinitions(manager);
        checkNewValueForms(manager);
    }

    @ParameterizedTest
    @MethodSource("commits")
    void aDirectoryRisesToTheMinimumLevel(String commit) throws IOException {
        unpack(commit);
        assertThat(start().store().admin().status().featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
    }

    /**
     * The soft locks last 100 years. The snapshot has that of {@code updated}, and a TTL of one minute for {@code extended};
     * the log ends that update, and extends that TTL to 100 years.
     */
    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0})
    void aDirectoryKeepsSoftLocksAndExtendedDeadlines(String commit) throws IOException {
        unpack(commit);
        ConcordCache<String, Integer> cache =
                (ConcordCache<String, Integer>) start().<String, Integer>getCache("updates");
        assertThat(cache.get("updated")).isEqualTo(2);
        assertThat(cache.remainingTtl("extended").orElseThrow()).isGreaterThan(Duration.ofDays(1));
        cache.remove("updated");
        assertThat(List.of("updated", "locked-in-snapshot", "locked-in-log"))
                .noneMatch(cache::containsKey)
                .filteredOn(key -> cache.beginLoad(key).store(3))
                .containsExactly("updated");
    }

    /** The prefixes are locked, and the rows have the version floor 7, for 100 years. */
    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0})
    void aDirectoryKeepsPrefixLocksVersionFloorsAndInheritedFields(String commit) throws IOException {
        unpack(commit);
        ConcordCacheManager manager = start();

        for (String place : List.of("snapshot", "log")) {
            assertThat(storesLoad(manager.store(), "prefix-in-" + place + "/1", 7))
                    .as(place)
                    .isFalse();
            assertThat(storesLoad(manager.store(), "row-in-" + place, 6))
                    .as(place)
                    .isFalse();
            assertThat(storesLoad(manager.store(), "row-in-" + place, 7))
                    .as(place)
                    .isTrue();
            assertThat(manager.<String, Customer>getCache("inherited").get(place).id)
                    .as(place)
                    .isEqualTo(7);
        }
    }

    /** Their writes carry {@link Command.Write#LOAD} in place of a lock's token. */
    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_6_0, RELEASE_0_7_0})
    void aDirectoryKeepsBackdatedLoads(String commit) throws IOException {
        unpack(commit);
        Cache<String, Integer> cache = start().getCache("backdated");
        assertThat(List.of("snapshot", "log")).map(cache::get).containsExactly(7, 7);
    }

    private static boolean storesLoad(CacheStore store, String key, long rowVersion) {
        long region = requireNonNull(store.cache(CacheDefinition.nameOfRegion("rows")))
                .id();
        Bytes bytes = Bytes.wrap(key.getBytes(StandardCharsets.UTF_8));
        long now = store.execute(new ControlCommand.Tick()).afterVersion();
        return store.execute(new LoadCommand.PutFromLoad(new Slot(region, bytes), now, bytes, rowVersion))
                .held();
    }

    /** The cache was created with {@code caches.named.max-entries=5000}. */
    @ParameterizedTest
    @ValueSource(strings = {RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0})
    void aBoundThatWasSetByNameOutlastsADefault(String commit) throws IOException {
        unpack(commit);
        ConcordCacheManager manager = open("concord:local?caches.default.max-entries=500&durability=disk&directory="
                + temporary.resolve("directory"));
        manager.createCache(
                "named",
                ConcordConfiguration.builder(String.class, Integer.class).build());
        assertThat(requireNonNull(manager.store().cache("named")).definition().maxEntries())
                .isEqualTo(5000);
    }

    /**
     * Both caches were created with the configuration below and one entry. {@code Definitions.change} then set a bound of
     * 500 entries and a TTL of 20 minutes, which an application that restarts with its old configuration must not undo.
     */
    private static void checkAlteredDefinitions(ConcordCacheManager manager) {
        for (String name : List.of("altered-in-snapshot", "altered-in-log")) {
            ConcordCache<String, Integer> cache = (ConcordCache<String, Integer>) manager.createCache(
                    name,
                    ConcordConfiguration.builder(String.class, Integer.class)
                            .maxEntries(10)
                            .timeToLive(Duration.ofDays(36_500))
                            .build());
            CacheDefinition definition =
                    requireNonNull(manager.store().cache(name)).definition();
            assertThat(definition.maxEntries()).as(name).isEqualTo(500);
            assertThat(Amendment.by(definition)).as(name).isEqualTo("an operator");
            assertThat(cache.get("old")).as(name).isEqualTo(1);
            cache.put("new", 2);
            assertThat(cache.remainingTtl("new").orElseThrow())
                    .as(name)
                    .isBetween(Duration.ofMinutes(19), Duration.ofMinutes(20));
        }
    }

    /** The cache was written with {@code compression=lz4}. */
    private static void checkNewValueForms(CacheManager manager) {
        Cache<String, Object> forms = manager.getCache("forms");
        assertThat(forms.get("compressed")).isEqualTo("compressible ".repeat(1_000));
        assertThat(forms.get("records")).isEqualTo(Optional.of(List.of(OlderEntries.Stay.of(1))));
        assertThat(forms.get("unpaged")).isEqualTo(Pageable.unpaged(Sort.by("name")));
    }
}
