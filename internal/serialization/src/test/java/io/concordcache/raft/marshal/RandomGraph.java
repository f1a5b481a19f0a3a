package io.concordcache.raft.marshal;

import java.io.Serializable;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A seeded object graph with cycles, shared references, views and transient fields. */
public final class RandomGraph {
    /** Not serializable: its constructor runs for each copy. */
    public static class Base {
        public int fromConstructor = 7;
    }

    public static final class Bean extends Base implements Serializable {
        public final int id;
        public double amount;
        public Object first;
        public Object second;
        public transient Object cache = "computed";

        Bean(int id) {
            this.id = id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Bean that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    public static final class Frozen implements Serializable {
        public final Object content;

        public Frozen(Object content) {
            this.content = content;
        }
    }

    public record Pair(Object left, int number) implements Serializable {}

    private static final int MAX_DEPTH = 5;

    private final Random random;

    /** The objects that a later part may refer to: finished objects and unfinished beans. */
    private final List<Object> known = new ArrayList<>();

    private final List<Bean> beans = new ArrayList<>();

    private RandomGraph(long seed) {
        random = new Random(seed);
    }

    public static Object of(long seed) {
        return new RandomGraph(seed).container(0);
    }

    private Object part(int depth) {
        int choice = random.nextInt(10);
        if (choice < 2 && !known.isEmpty()) {
            return known.get(random.nextInt(known.size()));
        }
        Object made = choice < 5 || depth >= MAX_DEPTH ? leaf() : container(depth + 1);
        known.add(made);
        return made;
    }

    private Object leaf() {
        int n = random.nextInt(1000);
        return switch (random.nextInt(8)) {
            case 0 -> BigDecimal.valueOf(n, 2);
            case 1 -> LocalDate.ofEpochDay(n);
            case 2 -> DayOfWeek.of(1 + n % 7);
            case 3 -> new Date(n);
            case 4 -> new int[] {n, 1};
            case 5 -> n;
            default -> "text " + n;
        };
    }

    private Object container(int depth) {
        return switch (random.nextInt(20)) {
            case 0 -> new Frozen(part(depth));
            case 1 -> new Pair(part(depth), depth);
            case 2 -> fill(new ArrayList<>(), depth);
            case 3 -> fill(random.nextBoolean() ? new LinkedList<>() : new ArrayDeque<>(), depth);
            case 4 -> fill(new ArrayList<>(), depth).toArray();
            case 5 -> List.copyOf(fill(new ArrayList<>(), depth));
            case 6 -> Stream.of(part(depth), null).toList();
            case 7 -> Arrays.asList(part(depth), null);
            case 8 -> view(depth);
            case 9 -> fill(random.nextBoolean() ? new HashMap<>() : new ConcurrentHashMap<>(), depth);
            case 10 ->
                fill(random.nextBoolean() ? new LinkedHashMap<>() : new TreeMap<>(Collections.reverseOrder()), depth);
            case 11 -> random.nextBoolean() ? Map.of("only", part(depth)) : Collections.singletonList(part(depth));
            case 12 -> Optional.of(part(depth));
            case 13 -> new EnumMap<>(Map.of(DayOfWeek.MONDAY, part(depth)));
            case 14 -> beanSet(depth);
            default -> bean(depth);
        };
    }

    private Bean bean(int depth) {
        Bean bean = new Bean(beans.size());
        beans.add(bean);
        known.add(bean);
        bean.fromConstructor = 8;
        bean.amount = random.nextDouble();
        bean.first = part(depth);
        bean.second = random.nextBoolean() ? null : part(depth);
        return bean;
    }

    private Object beanSet(int depth) {
        Collection<Object> set = random.nextBoolean() ? new HashSet<>() : new LinkedHashSet<>();
        set.add(bean(depth));
        set.add(beans.get(random.nextInt(beans.size())));
        return set;
    }

    /** Sometimes other parts refer to its list too. */
    private Object view(int depth) {
        List<Object> backing = fill(new ArrayList<>(), depth);
        if (random.nextBoolean()) {
            known.add(backing);
        }
        return Collections.unmodifiableList(backing);
    }

    private <C extends Collection<Object>> C fill(C collection, int depth) {
        for (int i = random.nextInt(4); i > 0; i--) {
            collection.add(part(depth));
        }
        return collection;
    }

    private Map<String, Object> fill(Map<String, Object> map, int depth) {
        for (int i = random.nextInt(4); i > 0; i--) {
            map.put("key " + random.nextInt(100), part(depth));
        }
        return map;
    }
}
