package io.concordcache.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.annotations.key.LenientRecords;
import java.io.File;
import java.math.BigDecimal;
import java.net.URI;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The keys of beans agree with their {@code equals}. A rejected bean is safe: it is not cached, and its removal clears the cache. */
class BeanKeysTest {
    /** Returns what {@link Bean#equals} compares. */
    private static BiFunction<Object, Object, Object> compared;

    static class Bean {
        private final Object first;
        private final transient Object second;

        Bean(Object first, Object second) {
            this.first = first;
            this.second = second;
        }

        private Object[] state() {
            return new Object[] {compared.apply(first, second)};
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Bean bean && Arrays.deepEquals(state(), bean.state());
        }

        @Override
        public int hashCode() {
            return Arrays.deepHashCode(state());
        }
    }

    static class Entity {
        final Long id;
        final String name;
        final Object owner = this;

        Entity(Long id, String name) {
            this.id = id;
            this.name = name;
        }

        @Override
        public boolean equals(Object other) {
            return other == this || (other instanceof Entity entity && id != null && id.equals(entity.id));
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    record Point(int x, int y) {}

    /** Returns the number of rejected values. */
    private static int assertAgreement(List<?> values) {
        List<Object> accepted = new ArrayList<>();
        List<MethodKey> keys = new ArrayList<>();
        for (Object value : values) {
            try {
                keys.add(MethodKey.of(value));
                accepted.add(value);
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContaining("no stable form");
            }
        }
        for (int i = 0; i < keys.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (keys.get(i).equals(keys.get(j)) != Objects.equals(accepted.get(i), accepted.get(j))) {
                    throw new AssertionError(keys.get(i) + " and " + keys.get(j) + " disagree with equals");
                }
            }
        }
        return values.size() - keys.size();
    }

    /** Checks the beans with all pairs of these field values, and returns the number of rejected ones. */
    @SafeVarargs
    @SuppressWarnings({"unchecked", "varargs"})
    private static <T> int rejected(BiFunction<T, T, Object> equality, T... fields) {
        compared = (BiFunction<Object, Object, Object>) equality;
        return assertAgreement(Stream.of(fields)
                .flatMap(a -> Stream.of(fields).map(b -> new Bean(a, b)))
                .toList());
    }

    @Test
    void beansThatCompareAllOrSomeFieldsAreAccepted() {
        Object[] fields = {
            null,
            "",
            "a",
            "A",
            " a",
            0,
            1,
            1L,
            1.5,
            true,
            BigDecimal.ONE,
            new BigDecimal("1.0"),
            LocalDate.EPOCH,
            Instant.MAX,
            new Date(1),
            DayOfWeek.MONDAY,
            EnumSet.of(DayOfWeek.MONDAY),
            Set.of(DayOfWeek.MONDAY),
            List.of(),
            List.of(1, 2),
            List.of(2, 1),
            List.of(1, 1),
            Set.of(1, 2),
            Map.of("a", 1, "b", 2),
            new TreeMap<>(Map.of("a", 1, "b", 2)),
            new int[] {1, 2},
            new Integer[] {1, 2},
            new byte[] {1, 2},
            new Point(0, 1),
            new Entity(1L, "a"),
            new Entity(1L, "b"),
            Set.of(new Entity(1L, "a")),
            Set.of(new Entity(1L, "b"))
        };
        assertThat(rejected((a, b) -> new Object[] {a, b}, fields)).isZero();
        assertThat(rejected((a, b) -> b, fields)).isZero();
    }

    @Test
    void usualConversionsAreAccepted() {
        String[] texts = {"ab", "Ab", "AB", " ab", "b"};
        assertThat(rejected((a, b) -> a.toLowerCase(Locale.ROOT), texts)).isZero();
        assertThat(rejected((a, b) -> a.trim().toUpperCase(Locale.ROOT), texts)).isZero();
        assertThat(rejected((a, b) -> a.stripTrailingZeros(), BigDecimal.ONE, new BigDecimal("1.0"), BigDecimal.TEN))
                .isZero();
        assertThat(rejected(
                        (a, b) -> a.toInstant(),
                        OffsetDateTime.parse("2026-01-01T01:00+01:00"),
                        OffsetDateTime.parse("2026-01-01T00:00Z")))
                .isZero();
        assertThat(rejected((a, b) -> a.x(), new Point(1, 1), new Point(1, 2), new Point(2, 1)))
                .isZero();
        assertThat(rejected((a, b) -> a.name, new Entity(1L, "a"), new Entity(1L, "b"), new Entity(2L, "a")))
                .isZero();
    }

    @Test
    void otherConversionsAreRejected() {
        assertThat(List.of(
                        rejected((a, b) -> a.equals("UK") ? "GB" : a, "UK", "GB"),
                        rejected((a, b) -> a.replaceAll("\\D", ""), "1-2", "12"),
                        rejected((a, b) -> a == null ? "" : a, "", null, "a"),
                        rejected((a, b) -> a + b, "a", "ab", "bc", "c"),
                        rejected((a, b) -> a / 10, 10, 11, 20),
                        rejected((a, b) -> a.getTime() / 1000, new Date(1000), new Date(1001)),
                        rejected((a, b) -> new HashSet<>(List.of(a, b)), "a", "b"),
                        rejected((a, b) -> Set.copyOf(a), List.of(1, 2), List.of(2, 1), List.of(1), List.of(1, 1)),
                        rejected(
                                (a, b) -> List.copyOf(a),
                                new LinkedHashSet<>(List.of(1, 2)),
                                new LinkedHashSet<>(List.of(2, 1))),
                        rejected((a, b) -> List.of(a), new int[] {1}, new int[] {1}),
                        rejected((a, b) -> a, new Object(), new Object())))
                .doesNotContain(0);
        assertThatThrownBy(() -> MethodKey.of(new Entity(null, "new"))).hasMessageContaining("not equal to its copy");
    }

    @Test
    void jdkValuesAndSubclassesAreAccepted() {
        assertThat(assertAgreement(List.of(
                        URI.create("x://Shop/%2f"),
                        URI.create("X://shop/%2F"),
                        URI.create("x://shop/A"),
                        URI.create("x://shop/a"),
                        URI.create("x:a"),
                        URI.create("x:/a"),
                        URI.create("x:///a"),
                        new File("a"),
                        new GregorianCalendar(2026, 1, 1),
                        new GregorianCalendar(2026, 1, 1),
                        new GregorianCalendar(2026, 1, 2),
                        new Date(5),
                        new java.sql.Date(5),
                        Timestamp.from(Instant.ofEpochSecond(1, 1)),
                        Timestamp.from(Instant.ofEpochSecond(1, 2)),
                        new Entity(1L, "a"),
                        new Entity(1L, "b") {})))
                .isEqualTo(File.separatorChar == '/' ? 0 : 1);
    }

    /** Golden texts, since keys are persisted. */
    @Test
    void keyTextsAreStable() {
        compared = Arrays::asList;
        assertThat(MethodKey.of(new Bean(List.of(new Entity(7L, "ignored")), "Tea")))
                .hasToString(
                        "io.concordcache.annotations.BeanKeysTest$Bean{first=List(io.concordcache.annotations.BeanKeysTest$Entity{id=7L}),second=\"Tea\"}");
        assertThat(MethodKey.of(
                        new Timestamp(5), Timestamp.from(Instant.ofEpochSecond(1, 2)), URI.create("x://shop/a")))
                .hasToString("Date(5),Date(1000,2),URI(\"x\",null,\"shop\",-1,\"/a\",null,null)");
    }

    private record Page(Integer number, LocalDate day) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Page that && Objects.equals(number, that.number) && Objects.equals(day, that.day);
        }

        @Override
        public int hashCode() {
            return Objects.hash(number, day);
        }
    }

    @Test
    void aStrictRecordWithNullsIsRemovedByKey() {
        assertThat(LenientRecords.occurIn(new Page(null, null))).isFalse();
    }

    private static final class Selection {
        static int comparisons;
        final Set<String> codes =
                IntStream.range(0, 1000).mapToObj(i -> "Code" + i).collect(Collectors.toSet());

        @Override
        public boolean equals(Object other) {
            comparisons++;
            return other instanceof Selection that && codes.equals(that.codes);
        }

        @Override
        public int hashCode() {
            return codes.hashCode();
        }
    }

    @Test
    void aLargeCollectionOfPlainValuesTakesFewComparisons() {
        Selection other = new Selection();
        other.codes.add("code1");
        assertThat(MethodKey.of(new Selection()))
                .isEqualTo(MethodKey.of(new Selection()))
                .isNotEqualTo(MethodKey.of(other));
        assertThat(Selection.comparisons).isLessThan(300);
    }
}
