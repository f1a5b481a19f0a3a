package io.concordcache.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.io.Serializable;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Equal keys that were constructed differently, including entries stored by 0.1, which gave some of them different
 * bytes. {@link StandardMarshaller} still writes the 0.1 format; its test in core pins the bytes.
 */
class EqualKeysTest extends JCacheFixture {
    private static final LocalDate DAY = LocalDate.of(2026, 1, 2);
    /** {@code List.of(1L)} and {@code new ArrayList<>(List.of(1L))} as 0.1.0 wrote them. */
    private static final String LONG_ONE =
            "7372000e6a6176612e6c616e672e4c6f6e673b8be490cc8f23df0200014a000576616c7565787200106a6176612e6c616e672e4e756d626572"
                    + "86ac951d0b94e08b0200007870000000000000000178";

    private static final Bytes IMMUTABLE_LIST = hex(
            "38aced0005737200116a6176612e7574696c2e436f6c6c536572578eabb63a1ba8110300014900037461677870000000017704000000"
                    + "01" + LONG_ONE);
    private static final Bytes ARRAY_LIST = hex(
            "38aced0005737200136a6176612e7574696c2e41727261794c6973747881d21d99c7619d03000149000473697a657870000000017704"
                    + "00000001" + LONG_ONE);

    private final Marshaller before =
            new StandardMarshaller(ClassFilter.forTypes(Stay.class), EqualKeysTest.class.getClassLoader());

    private Cache<Object, String> cache;
    private CacheStore store;
    private long cacheId;

    private static Bytes hex(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    /** Two dates that may be one instance. */
    private static final class Stay implements Serializable {
        private static final long serialVersionUID = 1;

        private final LocalDate from;
        private final LocalDate to;

        private Stay(LocalDate from, LocalDate to) {
            this.from = from;
            this.to = to;
        }

        static Stay ofOneDate() {
            return new Stay(DAY, DAY);
        }

        static Stay ofTwoDates() {
            return new Stay(LocalDate.parse("2026-01-02"), LocalDate.parse("2026-01-02"));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Stay that && from.equals(that.from) && to.equals(that.to);
        }

        @Override
        public int hashCode() {
            return Objects.hash(from, to);
        }
    }

    @BeforeEach
    void create() {
        cache = create(name, ConcordConfiguration.builder(Object.class, String.class));
        store = manager.unwrap(ConcordCacheManager.class).node().store();
        cacheId = requireNonNull(store.cache(name)).id();
    }

    private Cache<Object, String> create(String called, ConcordConfiguration.Builder<Object, String> configuration) {
        return manager.createCache(called, configuration.allow(Stay.class).build());
    }

    /** Puts the key as a 0.1 application would. */
    private void putLegacy(Bytes key, String value, Expiry life) {
        Mutation put = new Mutation.Put(Bytes.wrap(before.marshal(value)), life);
        assertThat(store.execute(new Command.Write(cacheId, key, Condition.ANY, put))
                        .held())
                .isTrue();
    }

    private void putLegacy(Object key, String value) {
        putLegacy(Bytes.wrap(before.marshal(key)), value, Expiry.ETERNAL);
    }

    private @Nullable Object getBefore(Object key) {
        Entry entry = store.get(cacheId, Bytes.wrap(before.marshal(key)), ReadLevel.LINEARIZABLE);
        return entry == null ? null : before.unmarshal(entry.value().unwrap());
    }

    private void removeLegacy(Object key) {
        assertThat(store.execute(new Command.Write(
                                cacheId, Bytes.wrap(before.marshal(key)), Condition.ANY, Mutation.REMOVE))
                        .held())
                .isTrue();
    }

    private List<String> values() {
        List<String> values = new ArrayList<>();
        cache.forEach(entry -> values.add(entry.getValue()));
        return values;
    }

    @Test
    void equalKeysFindEachOther() {
        cache.put(Stay.ofOneDate(), "stay");
        assertThat(cache.get(Stay.ofTwoDates())).isEqualTo("stay");
        cache.put(List.of(1L), "list");
        assertThat(cache.get(new ArrayList<>(List.of(1L)))).isEqualTo("list");
        cache.put(Set.of("a", "b", "c"), "set");
        assertThat(cache.get(new LinkedHashSet<>(List.of("c", "a", "b")))).isEqualTo("set");
        assertThat(cache.getAll(Set.of(Arrays.asList(1L), Stay.ofTwoDates())).values())
                .containsExactlyInAnyOrder("list", "stay");
        assertThat(cache.remove(Stay.ofTwoDates())).isTrue();
        assertThat(cache.remove(new LinkedList<>(List.of(1L)))).isTrue();
        assertThat(cache.remove(new TreeSet<>(Set.of("a", "b", "c")))).isTrue();
        assertThat(cache).isEmpty();
    }

    @Test
    void legacyEntriesAreFoundByEveryEqualKey() {
        putLegacy(IMMUTABLE_LIST, "list", Expiry.ETERNAL);
        for (Object key : List.of(List.of(1L), new ArrayList<>(List.of(1L)), new LinkedList<>(List.of(1L)))) {
            assertThat(cache.get(key)).as("%s", key.getClass()).isEqualTo("list");
            assertThat(cache.containsKey(key)).isTrue();
        }
        for (Stay stored : List.of(Stay.ofOneDate(), Stay.ofTwoDates())) {
            putLegacy(stored, "stay");
            assertThat(cache.get(Stay.ofOneDate())).isEqualTo("stay");
            assertThat(cache.get(Stay.ofTwoDates())).isEqualTo("stay");
            assertThat(cache.remove(Stay.ofTwoDates())).isTrue();
            assertThat(cache.containsKey(Stay.ofOneDate())).isFalse();
        }
    }

    /**
     * Runs each operation on an entry stored by 0.1, using an equal but differently constructed key. At most one entry
     * remains.
     */
    @Test
    void everyOperationFindsLegacyEntries() {
        Stay key = Stay.ofOneDate();
        Map<String, Consumer<Cache<Object, String>>> changing = new HashMap<>();
        changing.put("put", all -> all.put(key, "new"));
        changing.put("putAll", all -> all.putAll(Map.of(key, "new")));
        changing.put("getAndPut", all -> assertThat(all.getAndPut(key, "new")).isEqualTo("old"));
        changing.put("replace", all -> assertThat(all.replace(key, "new")).isTrue());
        changing.put(
                "replace by value",
                all -> assertThat(all.replace(key, "old", "new")).isTrue());
        changing.put(
                "getAndReplace",
                all -> assertThat(all.getAndReplace(key, "new")).isEqualTo("old"));
        changing.put(
                "invoke",
                all -> assertThat(all.<String>invoke(key, (entry, arguments) -> {
                            String old = entry.getValue();
                            entry.setValue("new");
                            return old;
                        }))
                        .isEqualTo("old"));
        changing.forEach((operation, change) -> {
            putLegacy(Stay.ofTwoDates(), "old");
            assertThat(cache.putIfAbsent(key, "never"))
                    .as("putIfAbsent before %s", operation)
                    .isFalse();
            change.accept(cache);
            assertThat(cache.get(Stay.ofTwoDates())).as(operation).isEqualTo("new");
            assertThat(getBefore(Stay.ofTwoDates()))
                    .as("0.1 after %s", operation)
                    .isEqualTo("new");
            assertThat(values()).as(operation).containsExactly("new");
        });
        Map<String, Consumer<Cache<Object, String>>> removing = new HashMap<>();
        removing.put("remove", all -> assertThat(all.remove(key)).isTrue());
        removing.put(
                "remove by value", all -> assertThat(all.remove(key, "old")).isTrue());
        removing.put("getAndRemove", all -> assertThat(all.getAndRemove(key)).isEqualTo("old"));
        removing.put("removeAll", all -> all.removeAll(Set.of(key)));
        removing.put("removeAll of everything", Cache::removeAll);
        removing.put("iterator", all -> {
            var entries = all.iterator();
            entries.next();
            entries.remove();
        });
        removing.put(
                "invoke",
                all -> all.<Object>invoke(key, (entry, arguments) -> {
                    entry.remove();
                    return entry;
                }));
        removing.forEach((operation, remove) -> {
            putLegacy(Stay.ofTwoDates(), "old");
            remove.accept(cache);
            assertThat(cache.get(Stay.ofTwoDates())).as(operation).isNull();
            assertThat(getBefore(Stay.ofTwoDates()))
                    .as("0.1 after %s", operation)
                    .isNull();
            assertThat(store.size(cacheId)).as(operation).isZero();
        });
    }

    /** 0.1 treated them as two entries. */
    @Test
    void theNewerOfTwoEntriesWithEqualKeysIsKept() {
        for (boolean arrayListLast : new boolean[] {true, false}) {
            putLegacy(arrayListLast ? IMMUTABLE_LIST : ARRAY_LIST, "old", Expiry.ETERNAL);
            putLegacy(arrayListLast ? ARRAY_LIST : IMMUTABLE_LIST, "new", Expiry.ETERNAL);
            assertThat(values()).hasSize(1);
            assertThat(cache.get(List.of(1L))).isEqualTo("new");
            assertThat(values()).containsExactly("new");
            cache.remove(List.of(1L));
            assertThat(cache.get(List.of(1L))).isNull();
            assertThat(store.size(cacheId)).isZero();
        }
    }

    /** Sets had more encodings than can be derived from a key; a node remembers those that it has seen. */
    @Test
    void entriesWithRareEncodingsAreSeenOnceAndRemoved() {
        Set<String> roomy = new LinkedHashSet<>(1_000);
        roomy.addAll(List.of("b", "a"));
        putLegacy(roomy, "roomy");
        putLegacy(new TreeSet<>(roomy), "tree");
        assertThat(values()).hasSize(1);
        assertThat(cache.get(Set.of("a", "b"))).isEqualTo("tree");
        putLegacy(roomy, "again");
        cache.removeAll();
        assertThat(store.size(cacheId)).isZero();
    }

    @Test
    void legacyEntriesExpire() {
        putLegacy(IMMUTABLE_LIST, "old", Expiry.after(1));
        await().until(() -> cache.get(new ArrayList<>(List.of(1L))) == null);
        cache.put(List.of(1L), "new");
        assertThat(cache.get(new ArrayList<>(List.of(1L)))).isEqualTo("new");
        assertThat(values()).containsExactly("new");
    }

    /** While 0.1 applications share the cache. */
    @Test
    void applicationsOfBothReleasesSeeTheNewestValue() {
        Stay key = Stay.ofTwoDates();
        putLegacy(key, "1, of 0.1");
        cache.put(key, "2, of this");
        assertThat(getBefore(key)).isEqualTo("2, of this");
        putLegacy(key, "3, of 0.1");
        assertThat(cache.get(key)).isEqualTo("3, of 0.1");
        removeLegacy(key);
        assertThat(cache.get(key)).isNull();
        cache.put(Stay.ofOneDate(), "4, of this"); // the canonical form
        assertThat(getBefore(Stay.ofOneDate())).isEqualTo("4, of this");
        putLegacy(key, "5, of 0.1");
        assertThat(cache.get(Stay.ofOneDate())).isEqualTo("5, of 0.1");
        assertThat(cache.remove(key)).isTrue();
        assertThat(store.size(cacheId)).isZero();
    }

    /** The configuration for a cache whose new entries 0.1 applications must find and remove. */
    @Test
    void aStandardMarshallerStoresAsBeforeAndFindsBoth() {
        manager.destroyCache(name);
        cache = create(
                name, ConcordConfiguration.builder(Object.class, String.class).keyMarshaller(before));
        cacheId = requireNonNull(store.cache(name)).id();
        for (Object key : List.of(Stay.ofTwoDates(), Stay.ofOneDate(), List.of(1L), new ArrayList<>(List.of(1L)))) {
            cache.put(key, "new");
            assertThat(getBefore(key)).isEqualTo("new");
            removeLegacy(key);
            assertThat(cache.get(key)).isNull();
        }
        cache.put(Stay.ofTwoDates(), "new");
        assertThat(cache.get(Stay.ofOneDate())).isEqualTo("new");
        assertThat(cache.putIfAbsent(Stay.ofOneDate(), "other")).isFalse();
    }

    @Test
    void aTimeToLiveIsKept() {
        putLegacy(IMMUTABLE_LIST, "old", Expiry.after(3_600_000));
        assertThat(((ConcordCache<Object, String>) cache).remainingTtl(new ArrayList<>(List.of(1L))))
                .hasValueSatisfying(left -> assertThat(left).isLessThanOrEqualTo(Duration.ofHours(1)));
    }

    @Test
    void aDeclaredClassOfKeysIsKept() {
        Cache<LinkedList<?>, String> lists = manager.createCache(
                name + "-lists", new MutableConfiguration<LinkedList<?>, String>().setTypes(listType(), String.class));
        lists.put(new LinkedList<>(List.of(1L)), "a");
        assertThat(lists.iterator().next().getKey()).isInstanceOf(LinkedList.class);
    }

    @SuppressWarnings("unchecked")
    private static Class<LinkedList<?>> listType() {
        return (Class<LinkedList<?>>) (Class<?>) LinkedList.class;
    }
}
