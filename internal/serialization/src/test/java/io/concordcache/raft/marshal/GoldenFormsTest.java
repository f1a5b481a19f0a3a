package io.concordcache.raft.marshal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.KeySamples.Direction;
import io.concordcache.raft.marshal.KeySamples.Exact;
import io.concordcache.raft.marshal.KeySamples.Labelled;
import io.concordcache.raft.marshal.KeySamples.Order;
import io.concordcache.raft.marshal.KeySamples.Page;
import io.concordcache.raft.marshal.KeySamples.Search;
import io.concordcache.raft.marshal.KeySamples.SimpleKey;
import io.concordcache.raft.marshal.KeySamples.Sort;
import io.concordcache.raft.marshal.KeySamples.Stay;
import io.concordcache.raft.marshal.compress.CompressingMarshaller;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The canonical keys and the value encodings that 0.2.0 introduced stay stable.
 *
 * <p>Commit 09af6111 wrote the golden files on JDK 17, by marshalling {@link #keys}, {@link #values} and {@link
 * #LARGE} as the tests here do. Neither the files nor these samples may be edited.
 */
class GoldenFormsTest {
    private static final StandardMarshaller STANDARD =
            new StandardMarshaller(ClassFilter.of(List.of("io.concordcache.**")), KeySamples.class.getClassLoader());
    private static final LocalDate DAY = LocalDate.of(2026, 1, 2);
    private static final String LARGE = "compressible ".repeat(100);

    /** Not {@code Serializable}, and one component has a concrete collection type. */
    record Route(String name, LinkedList<Integer> stops) {}

    private static Route route() {
        return new Route("north", new LinkedList<>(List.of(1, 2)));
    }

    static Map<String, Object> keys() {
        Map<String, Object> keys = new LinkedHashMap<>();
        keys.put("equal-fields", new Stay(DAY, LocalDate.parse("2026-01-02")));
        keys.put("equal-strings", new SimpleKey("anna", String.valueOf("anna".toCharArray())));
        keys.put("arguments", new SimpleKey(5_000L, 5_000L, List.of(DAY), DAY, null, new int[] {1}));
        keys.put("enum-name", new Labelled(Direction.ASC, "ASC"));
        keys.put("list", List.of(1L, 2L));
        keys.put("list.empty", List.of());
        keys.put("set", Set.of("a", "b", "c", "Aa", "BB"));
        keys.put("set.empty", Set.of());
        keys.put("set.enum", EnumSet.allOf(Direction.class));
        keys.put("set.large", Set.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, -1, 300));
        keys.put("map", Map.of("a", List.of(1), "b", List.of(2)));
        keys.put("map.empty", Map.of());
        keys.put("map.enum", new EnumMap<>(Map.of(Direction.DESC, 1)));
        keys.put("map.entry", new AbstractMap.SimpleEntry<>("a", 1));
        keys.put("page", new Page(0, 20, new Sort(List.of(new Order(Direction.DESC, "name")))));
        keys.put("search", new Search(Set.of("a", "b"), Map.of("x", List.of(1)), new ArrayList<>(List.of(Set.of(1)))));
        keys.put(
                "concrete-fields",
                new Exact(
                        new LinkedHashMap<>(Map.of("a", 1, "b", 2)),
                        new LinkedList<>(List.of(1)),
                        new TreeSet<>(Set.of(1, 2))));
        keys.put("decimal", new SimpleKey(new BigDecimal("1.50")));
        keys.put("uri", URI.create("HTTP://Example.ORG/b?c=%c3%a4"));
        keys.put("locale", Locale.UK);
        keys.put("timestamp", new Timestamp(5));
        keys.put("optional", Optional.of(Set.of("a", "b")));
        keys.put("record", route());
        return keys;
    }

    static Map<String, Object> values() throws IOException {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("optional", Optional.of("a"));
        values.put("optional.empty", Optional.empty());
        values.put("optional.int", OptionalInt.of(1));
        values.put("optional.long", OptionalLong.of(2));
        values.put("optional.double", OptionalDouble.of(1.5));
        values.put("path", Path.of("report.txt"));
        values.put("record", route());
        values.put("record.nested", List.of(route()));
        values.put("sublist", new ArrayList<>(List.of("a", "b", "c")).subList(1, 3));
        values.put("url", URI.create("file:/a%20b?c=d#e").toURL()); // no host, so equals does no DNS lookup
        return values;
    }

    private static Map<String, byte[]> golden(String file) throws IOException {
        try (InputStream in = requireNonNull(GoldenFormsTest.class.getResourceAsStream("/golden/" + file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" "))
                    .collect(Collectors.toMap(
                            parts -> parts[0], parts -> HexFormat.of().parseHex(parts[1])));
        }
    }

    @Test
    void canonicalKeysAreWrittenAndFound() throws IOException {
        KeyMarshaller marshaller = new KeyMarshaller(STANDARD, Object.class);
        Map<String, byte[]> golden = golden("keys-0.2.0.txt");
        assertThat(keys()).containsOnlyKeys(golden.keySet()).allSatisfy((name, key) -> {
            byte[] bytes = golden.get(name);
            assertThat(marshaller.marshal(key)).as(name).isEqualTo(bytes);
            assertThat(marshaller.encodings(key).all()).as(name).contains(bytes);
            assertThat(marshaller.canonical(bytes)).as(name).isEqualTo(bytes);
            assertThat(marshaller.unmarshal(bytes)).as(name).isEqualTo(key);
        });
    }

    @Test
    void valuesAreWrittenAndRead() throws IOException {
        Map<String, byte[]> golden = golden("values-0.2.0.txt");
        assertThat(values()).containsOnlyKeys(golden.keySet()).allSatisfy((name, value) -> {
            assertThat(STANDARD.marshal(value)).as(name).isEqualTo(golden.get(name));
            assertThat(STANDARD.unmarshal(golden.get(name))).as(name).isEqualTo(value);
        });
    }

    /** Only reads, because a newer library may compress differently. */
    @Test
    void compressedValuesAreRead() throws IOException {
        Marshaller marshaller = new CompressingMarshaller(STANDARD, Compression.OFF, 0, 1 << 20);
        assertThat(golden("compressed-0.2.0.txt"))
                .containsOnlyKeys("LZ4", "ZSTD")
                .allSatisfy((name, bytes) ->
                        assertThat(marshaller.unmarshal(bytes)).as(name).isEqualTo(LARGE));
    }
}
