package io.concordcache.raft.marshal.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApplicationKeysTest {
    private static final KeyMarshaller BASIC = new KeyMarshaller(
            new StandardMarshaller(
                    ClassFilter.of(FilterMode.OFF, List.of()), ApplicationKeysTest.class.getClassLoader()),
            Object.class);
    private static final KeyMarshaller KEYS = BASIC.forApplicationKeys();

    static final class Query implements Serializable {
        final Object columns;
        transient String tenant;

        Query(Object columns) {
            this.columns = columns;
        }
    }

    private static Map<String, Integer> linked(List<String> names, int capacity) {
        Map<String, Integer> map = new LinkedHashMap<>(capacity);
        names.forEach(name -> map.put(name, 1));
        return map;
    }

    @Test
    void eachOrderOfAKeyWithoutEqualsIsAnEntry() {
        List<Function<List<String>, Object>> kinds = List.of(
                names -> new Query(linked(names, 4)),
                names -> new Query(Collections.synchronizedMap(linked(names, 4))),
                names -> new Query(List.of(Map.of("sort", linked(names, 4)))),
                names -> new Query(Set.of(new LinkedHashSet<>(names))),
                names -> new Query(new CopyOnWriteArraySet<>(names)),
                names -> new Query(linked(names, 4).keySet()),
                names -> Collections.unmodifiableCollection(new LinkedHashSet<>(names)));
        assertThat(kinds).allSatisfy(kind -> {
            List<byte[]> encodings = Stream.of("abc", "bac", "cba")
                    .map(order -> KEYS.marshal(kind.apply(List.of(order.split("")))))
                    .toList();
            assertThat(encodings.get(0)).isEqualTo(BASIC.marshal(kind.apply(List.of("a", "b", "c"))));
            assertThat(encodings)
                    .doesNotHaveDuplicates()
                    .allSatisfy(bytes -> assertThat(bytes)
                            .isEqualTo(KEYS.marshal(KEYS.unmarshal(bytes)))
                            .isEqualTo(BASIC.canonical(bytes)));
        });
    }

    @Test
    void anOrderedKeyIsOtherwiseCanonical() {
        List<String> names = List.of("size", "color");
        assertThat(KEYS.marshal(new Query(List.of(linked(names, 2), new HashSet<>(List.of("Aa", "BB"))))))
                .isEqualTo(KEYS.marshal(new Query(Arrays.asList(
                        Collections.unmodifiableMap(linked(names, 900)), new HashSet<>(List.of("BB", "Aa"))))));
    }

    @Test
    void anOrderedKeyThatLosesStateIsRejected() {
        Query query = new Query(linked(List.of("size", "color"), 4));
        query.tenant = "a";
        assertThatThrownBy(() -> KEYS.marshal(query)).hasMessageContaining("tenant");
    }

    static final class Arguments implements Serializable {
        final Object[] values;
        final int hash;

        Arguments(Object... values) {
            this.values = values;
            this.hash = Arrays.deepHashCode(values);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Arguments that && hash == that.hash && Arrays.deepEquals(values, that.values);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    static final class Day implements Serializable {
        final DayOfWeek day = DayOfWeek.MONDAY;
        final boolean hashesName;

        Day(boolean hashesName) {
            this.hashesName = hashesName;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Day that && day == that.day && hashesName == that.hashesName;
        }

        @Override
        public int hashCode() {
            return Objects.hash(hashesName ? day.name() : day, hashesName);
        }
    }

    record Shift(DayOfWeek day) {}

    @Test
    void aHashCodeThatDiffersBetweenJvmsIsNotStored() {
        assertThat(List.of(
                        DayOfWeek.MONDAY,
                        String.class,
                        Set.of(DayOfWeek.MONDAY),
                        new Day(false),
                        new Shift(DayOfWeek.MONDAY),
                        new Arguments(DayOfWeek.MONDAY)))
                .allSatisfy(argument -> {
                    Arguments key = new Arguments("a", argument);
                    byte[] bytes = KEYS.marshal(key);
                    assertThat(BASIC.unmarshal(bytes).hashCode()).isEqualTo(0xC0CA5E00);
                    assertThat(KEYS.unmarshal(bytes)).isEqualTo(key).hasSameHashCodeAs(key);
                });
    }

    @Test
    void aStableHashCodeKeepsItsBytes() {
        assertThat(List.of("b", 5L, LocalDate.of(2026, 1, 1), List.of(1), new int[] {1}, new Day(true)))
                .allSatisfy(argument -> assertThat(KEYS.marshal(new Arguments("a", argument)))
                        .isEqualTo(BASIC.marshal(new Arguments("a", argument))));
    }
}
