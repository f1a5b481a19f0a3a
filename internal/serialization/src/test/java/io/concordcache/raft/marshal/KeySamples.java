package io.concordcache.raft.marshal;

import java.io.Serializable;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Typical application and framework keys. Golden files contain their bytes, so their names, fields and modifiers must
 * not change; the modifiers determine the serialVersionUID of their arrays.
 */
final class KeySamples {
    /** A class with a generated {@code equals}. */
    static final class Stay implements Serializable {
        private static final long serialVersionUID = 1;

        private final LocalDate from;
        private final LocalDate to;

        Stay(LocalDate from, LocalDate to) {
            this.from = from;
            this.to = to;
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

    /** Mimics Spring's {@code SimpleKey}. */
    static class SimpleKey implements Serializable {
        private static final long serialVersionUID = 1;

        private final @Nullable Object[] params;
        private final transient int hashCode;

        SimpleKey(@Nullable Object... elements) {
            params = elements.clone();
            hashCode = Arrays.deepHashCode(params);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof SimpleKey that && Arrays.deepEquals(params, that.params);
        }

        @Override
        public int hashCode() {
            return hashCode == 0 ? Arrays.deepHashCode(params) : hashCode;
        }
    }

    enum Direction {
        ASC,
        DESC {
            @Override
            public String toString() {
                return "downwards";
            }
        }
    }

    /** Mimics Spring Data's {@code Order}. */
    record Order(Direction direction, String property) implements Serializable {}

    /** Mimics Spring Data's {@code Sort}. */
    static class Sort implements Serializable {
        private static final long serialVersionUID = 1;

        private final List<Order> orders;

        Sort(List<Order> orders) {
            this.orders = orders;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Sort that && orders.equals(that.orders);
        }

        @Override
        public int hashCode() {
            return orders.hashCode();
        }
    }

    /** Mimics Spring Data's {@code PageRequest}. */
    static final class Page implements Serializable {
        private static final long serialVersionUID = 1;

        private final int page;
        private final int size;
        private final Sort sort;

        Page(int page, int size, Sort sort) {
            this.page = page;
            this.size = size;
            this.sort = sort;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Page that && page == that.page && size == that.size && sort.equals(that.sort);
        }

        @Override
        public int hashCode() {
            return Objects.hash(page, size, sort);
        }
    }

    /** Has fields of both interface and concrete collection types. */
    record Search(Set<String> words, Map<String, List<Integer>> filters, ArrayList<Object> more)
            implements Serializable {}

    record Exact(LinkedHashMap<String, Integer> map, java.util.LinkedList<Integer> list, java.util.TreeSet<Integer> set)
            implements Serializable {}

    /** Holds an enum constant and a string that may be the same instance as the constant's name. */
    static final class Labelled implements Serializable {
        private static final long serialVersionUID = 1;

        private final Direction direction;
        private final String label;

        Labelled(Direction direction, String label) {
            this.direction = direction;
            this.label = label;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Labelled that && direction == that.direction && label.equals(that.label);
        }

        @Override
        public int hashCode() {
            return label.hashCode();
        }
    }

    private KeySamples() {}
}
