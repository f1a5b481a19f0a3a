package io.concordcache.jcache;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The entries that an older release stored; see {@link OlderDataTest}. The same code runs against old and current
 * releases, so it uses only the JDK. Add entries, but never change existing ones.
 */
final class OlderEntries {
    private static final LocalDate DAY = LocalDate.of(2026, 1, 2);

    private OlderEntries() {}

    enum Size {
        SMALL,
        LARGE {
            @Override
            boolean isLarge() {
                return true;
            }
        };

        boolean isLarge() {
            return false;
        }
    }

    /** Has its own encoding. */
    record Stay(
            LocalDate from,
            LocalDate to,
            Size size,
            @Nullable String note) {
        static Stay of(int number) {
            return new Stay(DAY, DAY.plusDays(number), Size.SMALL, number % 2 == 0 ? null : "note " + number);
        }
    }

    /** Is written by Java serialization. */
    static final class Customer implements Serializable {
        private static final long serialVersionUID = 1;

        private final String name;
        private final LocalDate since;
        private final LocalDate seen;
        private final List<Long> orders;
        private final Size size;

        Customer(String name, LocalDate since, LocalDate seen, List<Long> orders) {
            this.name = name;
            this.since = since;
            this.seen = seen;
            this.orders = orders;
            this.size = Size.LARGE;
        }

        static Customer of(int number) {
            return new Customer("customer " + number, DAY, DAY, List.of(1L, (long) number));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Customer that
                    && name.equals(that.name)
                    && since.equals(that.since)
                    && seen.equals(that.seen)
                    && orders.equals(that.orders)
                    && size == that.size;
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, since, seen, orders, size);
        }

        @Override
        public String toString() {
            return name + " since " + since + ", seen " + seen + ", " + orders;
        }
    }

    /** Method arguments, as frameworks use them for keys. */
    static final class Arguments implements Serializable {
        private static final long serialVersionUID = 1;

        private final Object[] all;
        private transient int hash;

        Arguments(Object... all) {
            this.all = all.clone();
            this.hash = Arrays.deepHashCode(all);
        }

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            hash = Arrays.deepHashCode(all);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Arguments that && Arrays.deepEquals(all, that.all);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public String toString() {
            return "Arguments" + Arrays.deepToString(all);
        }
    }

    /** A cache and its entries. */
    record Filled(String cache, Class<?> keyType, Class<?> valueType, Map<Object, Object> entries) {}

    /** Returns the caches without bounds or expiry. */
    static List<Filled> all() {
        return List.of(
                filled(
                        "texts",
                        String.class,
                        String.class,
                        number -> "key " + number,
                        number -> "v\u00e4rde " + number),
                filled("stays", Stay.class, Stay.class, Stay::of, Stay::of),
                filled("customers", Customer.class, Customer.class, Customer::of, Customer::of),
                filled("keys", Object.class, String.class, keys()::get, number -> "value " + number),
                filled("other-keys", Object.class, String.class, otherKeys()::get, number -> "value " + number),
                filled("values", Integer.class, Object.class, number -> number, values()::get));
    }

    private static Filled filled(
            String cache, Class<?> keyType, Class<?> valueType, IntFunction<Object> key, IntFunction<Object> value) {
        Map<Object, Object> entries = new LinkedHashMap<>();
        int count = cache.endsWith("keys") ? keys().size() : cache.equals("values") ? values().size() : 10;
        for (int i = 0; i < count; i++) {
            entries.put(key.apply(i), value.apply(i));
        }
        return new Filled(cache, keyType, valueType, entries);
    }

    private static LocalDate sameDay() {
        return LocalDate.ofEpochDay(DAY.toEpochDay());
    }

    /** Keys whose equal components are the same instance, built with the collection factory methods. */
    static List<Object> keys() {
        String text = "text";
        Long number = 1_000L;
        return List.of(
                text,
                'c',
                true,
                1,
                number,
                1.5,
                new BigDecimal("1.50"),
                new BigInteger("123456789012345678901234567890"),
                new UUID(1, 2),
                new Date(1_767_312_000_000L),
                Locale.GERMANY,
                Currency.getInstance("EUR"),
                Size.SMALL,
                Size.LARGE,
                DAY,
                LocalTime.of(12, 30, 15),
                LocalDateTime.of(2026, 1, 2, 3, 4, 5, 6),
                Instant.ofEpochSecond(1_767_312_000, 1),
                ZonedDateTime.of(2026, 1, 2, 3, 4, 5, 6, ZoneId.of("Europe/Berlin")),
                OffsetDateTime.of(2026, 1, 2, 3, 4, 5, 6, ZoneOffset.ofHours(2)),
                Duration.ofMinutes(90),
                Period.ofMonths(3),
                Year.of(2026),
                YearMonth.of(2026, 1),
                DayOfWeek.FRIDAY,
                Stay.of(1),
                new Customer("anna", DAY, DAY, List.of(number, 2L)),
                new Arguments(text, text, number),
                new Arguments(text, DAY, DAY, null),
                new Arguments(),
                List.of(),
                List.of(number),
                List.of(number, number),
                List.of(text, "b", "c"),
                List.of(List.of(text), List.of(text)),
                new ArrayList<>(List.of("array", "list")),
                Set.of(number),
                Set.of("a", "b", "c", "d"),
                Set.of(DAY, DAY.plusDays(1), DAY.plusDays(2)),
                Map.of("a", number),
                Map.of("a", 1L, "b", 2L, "c", 3L),
                EnumSet.allOf(Size.class),
                new Arguments("of a list", List.of(text, text), Set.of("x", "y", "z")),
                new Arguments(DAY, DAY, DAY));
    }

    /** Pairwise equal to {@link #keys}, but built from other instances and collection classes. */
    static List<Object> otherKeys() {
        Map<String, Long> map = new HashMap<>(100);
        map.putAll(Map.of("c", 3L, "b", 2L, "a", 1L));
        List<Object> all = new ArrayList<>(keys());
        replace(all, new Customer("anna", DAY, sameDay(), new ArrayList<>(List.of(1_000L, 2L))));
        replace(all, new Arguments(copy("text"), copy("text"), Long.valueOf("1000")));
        replace(all, new Arguments("text", DAY, sameDay(), null));
        replace(all, new ArrayList<>());
        replace(all, new LinkedList<>(List.of(1_000L)));
        replace(all, Arrays.asList(1_000L, Long.valueOf("1000")));
        replace(all, new ArrayList<>(List.of(copy("text"), "b", "c")));
        replace(all, Arrays.asList(new ArrayList<>(List.of("text")), List.of(copy("text"))));
        replace(all, List.of("array", "list"));
        replace(all, Collections.singleton(1_000L));
        replace(all, new LinkedHashSet<>(List.of("d", "c", "b", "a")));
        replace(all, new TreeSet<>(Set.of(DAY.plusDays(2), DAY.plusDays(1), sameDay())));
        replace(all, Collections.singletonMap("a", 1_000L));
        replace(all, map);
        replace(all, new HashSet<>(List.of(Size.LARGE, Size.SMALL)));
        replace(
                all,
                new Arguments("of a list", Arrays.asList("text", copy("text")), new TreeSet<>(Set.of("x", "y", "z"))));
        replace(all, new Arguments(DAY, DAY, sameDay()));
        return all;
    }

    private static void replace(List<Object> in, Object equal) {
        in.set(in.indexOf(equal), equal);
    }

    private static String copy(String text) {
        return String.valueOf(text.toCharArray());
    }

    /** Compares each value in the way that its type requires. */
    static List<Object> values() {
        List<Object> all = new ArrayList<>(keys());
        all.add("long ".repeat(1_000));
        all.add(new TreeMap<>(Map.of("a", List.of(Customer.of(1)), "b", List.of())));
        all.add(new LinkedList<>(List.of(Customer.of(1), Customer.of(2))));
        all.add(new EnumMap<>(Map.of(Size.LARGE, Set.of(1))));
        return all;
    }
}
