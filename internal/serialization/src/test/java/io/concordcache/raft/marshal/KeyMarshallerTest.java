package io.concordcache.raft.marshal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.marshal.KeySamples.Direction;
import io.concordcache.raft.marshal.KeySamples.Exact;
import io.concordcache.raft.marshal.KeySamples.Labelled;
import io.concordcache.raft.marshal.KeySamples.Order;
import io.concordcache.raft.marshal.KeySamples.Page;
import io.concordcache.raft.marshal.KeySamples.Search;
import io.concordcache.raft.marshal.KeySamples.SimpleKey;
import io.concordcache.raft.marshal.KeySamples.Sort;
import io.concordcache.raft.marshal.KeySamples.Stay;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.AbstractMap.SimpleEntry;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class KeyMarshallerTest {
    private static final StandardMarshaller STANDARD =
            new StandardMarshaller(ClassFilter.of(List.of("io.concordcache.**")), KeySamples.class.getClassLoader());
    private static final KeyMarshaller KEYS = new KeyMarshaller(STANDARD, Object.class);
    private static final LocalDate DAY = LocalDate.of(2026, 1, 2);

    private static LocalDate parsed() {
        return LocalDate.parse("2026-01-02");
    }

    private static String copy(String text) {
        return new String(text.toCharArray());
    }

    /** Keys are equal within a group and unequal across groups. */
    static List<List<Object>> groups() {
        List<Order> orders = List.of(new Order(Direction.DESC, "name"), new Order(Direction.ASC, "id"));
        Set<String> words = Set.of("a", "b", "c", "Aa", "BB");
        return List.of(
                List.of(new Stay(DAY, DAY), new Stay(parsed(), parsed())),
                List.of(new Stay(DAY, DAY.plusDays(1)), new Stay(parsed(), parsed().plusDays(1))),
                List.of(new SimpleKey("a", "a"), new SimpleKey("a", copy("a")), new SimpleKey(copy("a"), copy("a"))),
                List.of(new SimpleKey("a", "b")),
                List.of(new SimpleKey(5_000L, 5_000L, 5_000L), new SimpleKey((Object[]) numbers())),
                List.of(
                        new SimpleKey(List.of(DAY), DAY, null, new int[] {1}),
                        new SimpleKey(new LinkedList<>(List.of(parsed())), parsed(), null, new int[] {1})),
                List.of(
                        List.of(1L),
                        new ArrayList<>(List.of(1L)),
                        Arrays.asList(1L),
                        new LinkedList<>(List.of(1L)),
                        new Vector<>(List.of(1L)),
                        new CopyOnWriteArrayList<>(List.of(1L)),
                        Collections.singletonList(1L),
                        Collections.unmodifiableList(new LinkedList<>(List.of(1L))),
                        Stream.of(1L).toList()),
                List.of(List.of(), Collections.emptyList(), new ArrayList<>(50), Arrays.asList()),
                List.of(
                        words,
                        new HashSet<>(words),
                        new LinkedHashSet<>(List.of("BB", "Aa", "c", "b", "a")),
                        new LinkedHashSet<>(List.of("a", "Aa", "BB", "c", "b")),
                        new TreeSet<>(words),
                        Collections.unmodifiableSet(new TreeSet<>(words)),
                        Collections.unmodifiableSortedSet(new TreeSet<>(words)),
                        Collections.unmodifiableNavigableSet(new TreeSet<>(words))),
                List.of(Set.of(), Collections.emptySet(), new HashSet<>(200), EnumSet.noneOf(Direction.class)),
                List.of(
                        EnumSet.allOf(Direction.class),
                        Set.of(Direction.DESC, Direction.ASC),
                        new LinkedHashSet<>(List.of(Direction.DESC, Direction.ASC))),
                List.of(
                        Map.of("a", List.of(1), "b", List.of(2)),
                        new HashMap<>(Map.of("a", Arrays.asList(1), "b", List.of(2))),
                        new LinkedHashMap<>(Map.of("b", List.of(2), "a", List.of(1))),
                        new TreeMap<>(Map.of("a", List.of(1), "b", List.of(2))),
                        new Hashtable<>(Map.of("a", List.of(1), "b", new LinkedList<>(List.of(2)))),
                        Collections.unmodifiableMap(new TreeMap<>(Map.of("a", List.of(1), "b", List.of(2)))),
                        Collections.unmodifiableNavigableMap(new TreeMap<>(Map.of("a", List.of(1), "b", List.of(2))))),
                List.of(Map.of(), Collections.emptyMap(), new TreeMap<>(), new EnumMap<>(Direction.class)),
                List.of(
                        Map.of(Direction.ASC, 1),
                        new EnumMap<>(Map.of(Direction.ASC, 1)),
                        Collections.singletonMap(Direction.ASC, 1)),
                List.of(new SimpleEntry<>("a", 1), new SimpleImmutableEntry<>("a", 1)),
                List.of(
                        new Page(0, 20, new Sort(orders)),
                        new Page(0, 20, new Sort(new ArrayList<>(orders))),
                        new Page(0, 20, new Sort(Collections.unmodifiableList(new ArrayList<>(orders))))),
                List.of(
                        new Search(words, Map.of("x", List.of(1, 2)), new ArrayList<>(List.of(words))),
                        new Search(
                                new TreeSet<>(words),
                                new TreeMap<>(Map.of("x", Arrays.asList(1, 2))),
                                new ArrayList<>(List.of(new HashSet<>(words))))),
                List.of(exact("a", "b", "c"), exact("c", "a", "b")),
                List.of(new Labelled(Direction.ASC, "ASC"), new Labelled(Direction.ASC, copy("ASC"))),
                List.of(new BigDecimal("1.0"), new BigDecimal("1.0")),
                List.of(new BigDecimal("1.00")),
                List.of(new SimpleKey(new BigDecimal("1.0"))),
                List.of(new SimpleKey(new BigDecimal("1.00"))),
                List.of(URI.create("http://a/b"), URI.create("HTTP://A/b")),
                List.of(URI.create("http://a:1/b?c=%C3%A4#d"), URI.create("http://A:1/b?c=%c3%a4#d")),
                List.of(URI.create("http://a/B")),
                List.of(URI.create("mailto:Ann@a"), URI.create("MAILTO:Ann@a")),
                List.of(URI.create("../a_b")),
                List.of(
                        Locale.UK,
                        new Locale.Builder().setLanguage("en").setRegion("GB").build()),
                List.of(new Timestamp(5), new Timestamp(5)),
                List.of(Direction.DESC),
                List.of(new UUID(1, 2), UUID.fromString("00000000-0000-0001-0000-000000000002")));
    }

    private static Long[] numbers() {
        return new Long[] {Long.valueOf("5000"), Long.valueOf("5000"), Long.valueOf("5000")};
    }

    private static Exact exact(String... order) {
        LinkedHashMap<String, Integer> map = new LinkedHashMap<>();
        for (String key : order) {
            map.put(key, key.length());
        }
        return new Exact(map, new LinkedList<>(List.of(1)), new TreeSet<>(Set.of(1, 2)));
    }

    @ParameterizedTest
    @MethodSource("groups")
    void equalKeysHaveOneForm(List<Object> group) {
        byte[] first = KEYS.marshal(group.get(0));
        for (Object key : group) {
            assertThat(group.get(0)).isEqualTo(key);
            assertThat(KEYS.marshal(key)).as("%s of %s", key, key.getClass()).isEqualTo(first);
            assertThat(KEYS.unmarshal(first)).isEqualTo(key);
        }
        assertThat(KEYS.marshal(KEYS.unmarshal(first))).isEqualTo(first);
        assertThat(KEYS.canonical(first)).isSameAs(first);
    }

    @Test
    void otherKeysHaveOtherForms() {
        List<String> forms = groups().stream()
                .map(group -> HexFormat.of().formatHex(KEYS.marshal(group.get(0))))
                .toList();
        assertThat(forms).doesNotHaveDuplicates();
    }

    /** Random nested values, each built twice with different classes, orders and instances. */
    @Property(tries = 500)
    void randomNestedKeysAreCanonical(@ForAll long seed) {
        Object one = any(new Random(seed), new Random(1), 3);
        Object same = any(new Random(seed), new Random(2), 3);
        Object other = any(new Random(seed + 1), new Random(1), 3);
        assertThat(new SimpleKey(one)).isEqualTo(new SimpleKey(same));
        assertThat(KEYS.marshal(new SimpleKey(one))).isEqualTo(KEYS.marshal(new SimpleKey(same)));
        assertThat(Arrays.equals(KEYS.marshal(new SimpleKey(one)), KEYS.marshal(new SimpleKey(other))))
                .isEqualTo(new SimpleKey(one).equals(new SimpleKey(other)));
    }

    /** @param content determines which values it equals */
    private static Object any(Random content, Random shape, int depth) {
        int kind = content.nextInt(depth == 0 ? 3 : 7);
        if (kind < 3) {
            int number = content.nextInt(3);
            return switch (kind) {
                case 0 -> copy("text" + number);
                case 1 -> Long.valueOf("500" + number);
                default -> new Stay(shape.nextBoolean() ? DAY : parsed(), parsed().plusDays(number));
            };
        }
        List<Object> elements = new ArrayList<>();
        for (int i = content.nextInt(4); i > 0; i--) {
            elements.add(any(content, shape, depth - 1));
        }
        return switch (kind) {
            case 3, 4 -> shape.nextBoolean() ? new LinkedList<>(elements) : List.copyOf(elements);
            case 5 -> {
                Collections.shuffle(elements, shape);
                yield shape.nextBoolean() ? new LinkedHashSet<>(elements) : Set.copyOf(elements);
            }
            default -> {
                Collections.shuffle(elements, shape);
                Map<Object, Object> map = shape.nextBoolean() ? new HashMap<>(64) : new LinkedHashMap<>();
                elements.forEach(key -> map.put(key, List.of(key)));
                yield map;
            }
        };
    }

    // Keys stored by release 0.1

    /** The keys by their names in the golden file. */
    private static final Map<String, Supplier<Object>> STORED = Map.ofEntries(
            Map.entry("stay.shared", () -> new Stay(DAY, DAY)),
            Map.entry("stay.apart", () -> new Stay(parsed(), parsed())),
            Map.entry("simple.shared", () -> new SimpleKey("anna", "anna")),
            Map.entry("simple.apart", () -> new SimpleKey("anna", copy("anna"))),
            Map.entry("simple.small", () -> new SimpleKey(7L, 7L)),
            Map.entry("list.of", () -> List.of(1L)),
            Map.entry("list.array", () -> new ArrayList<>(List.of(1L))),
            Map.entry("list.empty", Collections::emptyList),
            Map.entry("set.hash", () -> new HashSet<>(List.of("b", "a", "c"))),
            Map.entry("set.one", () -> new HashSet<>(List.of("a"))),
            Map.entry("map.hash", () -> new HashMap<>(Map.of("a", 1))),
            Map.entry(
                    "page",
                    () -> new Page(
                            0,
                            20,
                            new Sort(Collections.unmodifiableList(Arrays.asList(new Order(Direction.DESC, "name")))))),
            Map.entry("labelled.literal", () -> new Labelled(Direction.ASC, "ASC")),
            Map.entry("labelled.parsed", () -> new Labelled(Direction.ASC, copy("ASC"))));

    record Stored(String name, byte[] bytes) {
        Object key() {
            return requireNonNull(STORED.get(name), name).get();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static List<Stored> stored() throws IOException {
        try (InputStream in = requireNonNull(KeyMarshallerTest.class.getResourceAsStream("/golden/keys.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" "))
                    .map(parts -> new Stored(parts[0], HexFormat.of().parseHex(parts[1])))
                    .toList();
        }
    }

    @Test
    void everyGoldenKeyIsCovered() throws IOException {
        assertThat(stored().stream().map(Stored::name)).containsExactlyInAnyOrderElementsOf(STORED.keySet());
    }

    @ParameterizedTest
    @MethodSource("stored")
    void legacyEncodingsAreFound(Stored stored) {
        KeyMarshaller.Encodings names = KEYS.encodings(stored.key());
        assertThat(names.all()).contains(stored.bytes);
        assertThat(KEYS.canonical(stored.bytes)).isEqualTo(names.stored());
        assertThat(KEYS.unmarshal(stored.bytes)).isEqualTo(stored.key());
        assertThat(KeyMarshaller.withLegacyEncoding(STANDARD, Object.class).marshal(stored.key()))
                .isEqualTo(stored.bytes);
    }

    /** Looks entries up with equal keys that were constructed differently. */
    @Test
    void theUsualFormsAreFoundByEqualKeys() throws IOException {
        for (Stored stored : stored()) {
            List<Object> equal = switch (stored.name) {
                case "stay.shared", "stay.apart" -> List.of(new Stay(DAY, DAY), new Stay(parsed(), parsed()));
                case "simple.shared", "simple.apart" ->
                    List.of(new SimpleKey("anna", "anna"), new SimpleKey("anna", copy("anna")));
                case "list.of", "list.array" ->
                    List.of(List.of(1L), new ArrayList<>(List.of(1L)), new LinkedList<>(List.of(1L)));
                case "set.one" -> List.of(Set.of("a"), new TreeSet<>(Set.of("a")));
                default -> List.of();
            };
            for (Object key : equal) {
                assertThat(KEYS.encodings(key).all())
                        .as("%s by %s", stored, key.getClass())
                        .contains(stored.bytes);
            }
        }
    }

    /** Keys that always had a single encoding need no second lookup. */
    @Test
    void mostKeysHaveASingleEncoding() {
        for (Object key : List.of(
                "text",
                5L,
                new UUID(1, 2),
                Direction.DESC,
                new Order(Direction.ASC, "id"),
                new SimpleKey("anna", 5_000L),
                new SimpleKey(7L, 7L, true, true, ""),
                new Stay(DAY, DAY.plusDays(1)),
                Locale.UK,
                URI.create("a:b"),
                new HashSet<>(List.of("a")))) {
            assertThat(KEYS.encodings(key).all()).as("%s", key).containsExactly(STANDARD.marshal(key));
        }
    }

    @Test
    void aCyclicKeyKeepsTheStandardEncoding() {
        Samples.Node node = new Samples.Node();
        node.next = node;
        assertThat(KEYS.encodings(node).all()).containsExactly(STANDARD.marshal(node));
    }

    @Test
    void keysAreOfTheDeclaredTypeWhenRead() {
        KeyMarshaller linked = new KeyMarshaller(STANDARD, LinkedList.class);
        assertThat(linked.unmarshal(linked.marshal(new LinkedList<>(List.of(List.of(1))))))
                .isInstanceOf(LinkedList.class)
                .isEqualTo(List.of(List.of(1)));
        KeyMarshaller collections = new KeyMarshaller(STANDARD, Collection.class);
        assertThat(collections.marshal(List.of(1))).isEqualTo(KEYS.marshal(Arrays.asList(1)));
    }

    // Classes whose equals disagrees with their bytes

    static class Identity implements Serializable {
        int number = 1;
    }

    static class HoldsIdentity implements Serializable {
        private final AtomicInteger counter = new AtomicInteger();

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof HoldsIdentity that && counter.equals(that.counter);
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    private static List<String> warnings(Runnable during) {
        List<String> logged;
        try (LogLines lines = new LogLines(KeyMarshaller.class.getName())) {
            during.run();
            logged = lines.all();
        }
        return logged;
    }

    @Test
    void warnsOnceIfEqualsDoesNotMatchTheSerializedState() {
        assertThat(warnings(() -> {
                    KEYS.marshal(new Identity());
                    KEYS.marshal(new Identity());
                }))
                .singleElement()
                .asString()
                .contains("$Identity", "not equal to its copy", "record");
        assertThat(warnings(() -> KEYS.marshal(new HoldsIdentity())))
                .singleElement()
                .asString()
                .contains("compares identity");
    }

    @Test
    void doesNotWarnAboutOtherClasses() {
        assertThat(warnings(() -> groups().forEach(group -> group.forEach(KEYS::marshal))))
                .isEmpty();
    }
}
