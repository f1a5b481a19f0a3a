package io.concordcache.raft.marshal.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.RandomGraph;
import io.concordcache.raft.marshal.RandomGraph.Bean;
import io.concordcache.raft.marshal.RandomGraph.Frozen;
import io.concordcache.raft.marshal.RandomGraph.Pair;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A template produces the same value as deserialization, and no reader can affect the next one's value. */
class ValueTemplateTest {
    private static final int SEEDS = 3_000;

    private final StandardMarshaller marshaller = new StandardMarshaller(
            ClassFilter.of(FilterMode.OFF, List.of()), getClass().getClassLoader());

    private ValueTemplate template(Object value) {
        return ValueTemplates.of(marshaller, marshaller.unmarshal(marshaller.marshal(value)));
    }

    @Test
    void copiesMatchDeserializationAndAreIndependent() {
        int copied = 0;
        int shared = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            byte[] bytes = marshaller.marshal(RandomGraph.of(seed));
            Object original = marshaller.unmarshal(bytes);
            ValueTemplate template = ValueTemplates.of(marshaller, original);
            if (template == null) {
                continue;
            }
            copied += template.shared() == null ? 1 : 0;
            shared += template.shared() == null ? 0 : 1;
            Object reference = marshaller.unmarshal(bytes);
            String expected = describe(reference);
            Object copy = template.instance();
            assertThat(describe(copy)).as("seed %d", seed).isEqualTo(expected);

            List.of(original, copy, reference).forEach(ValueTemplateTest::changeEverything);
            assertThat(describe(copy)).as("after a change, seed %d", seed).isEqualTo(describe(reference));
            assertThat(describe(template.instance())).as("next, seed %d", seed).isEqualTo(expected);
        }
        assertThat(copied).isGreaterThan(SEEDS * 8 / 10);
        assertThat(shared).isGreaterThan(SEEDS / 40);
    }

    @Test
    void theDescriptionDetectsAChange() {
        Object graph = new ArrayList<>(List.of(new Frozen(new Date(1))));
        String before = describe(graph);
        changeEverything(((List<?>) graph).get(0));
        assertThat(describe(graph)).isNotEqualTo(before);
    }

    /** Describes classes, values, and which mutable objects are the same instance. */
    private static String describe(Object root) {
        StringBuilder text = new StringBuilder();
        walk(root, new IdentityHashMap<>(), text, each -> {});
        return text.toString();
    }

    private static void walk(Object object, Map<Object, Integer> seen, StringBuilder text, Consumer<Object> action) {
        List<Object> parts = object == null ? null : parts(object);
        if (parts == null) {
            text.append(object).append(' ');
        } else if (seen.putIfAbsent(object, seen.size()) != null) {
            text.append('#').append(seen.get(object)).append(' ');
        } else {
            text.append(object.getClass().getName()).append('(');
            parts.forEach(part -> walk(part, seen, text, action));
            text.append(')');
            action.accept(object);
        }
    }

    private static List<Object> parts(Object object) {
        if (object instanceof Bean bean) {
            return Arrays.asList(bean.id, bean.amount, bean.fromConstructor, bean.cache, bean.first, bean.second);
        } else if (object instanceof Frozen frozen) {
            return List.of(frozen.content);
        } else if (object instanceof Pair pair) {
            return List.of(pair.left(), pair.number());
        } else if (object instanceof Optional<?> optional) {
            return List.of(optional.orElseThrow());
        } else if (object instanceof Date date) {
            return List.of(date.getTime());
        } else if (object instanceof int[] numbers) {
            return List.of(Arrays.toString(numbers));
        } else if (object instanceof Object[] array) {
            return Arrays.asList(array.clone());
        } else if (object instanceof Collection<?> collection) {
            List<Object> elements = new ArrayList<>(collection);
            if (object.getClass() == HashSet.class) {
                elements.sort(Comparator.comparing(Object::hashCode));
            }
            return elements;
        } else if (object instanceof Map<?, ?> map) {
            List<Map.Entry<?, ?>> entries = new ArrayList<>(map.entrySet());
            if (object.getClass() == HashMap.class || object instanceof ConcurrentHashMap) {
                entries.sort(Comparator.comparing(entry -> entry.getKey().toString()));
            }
            List<Object> parts = new ArrayList<>();
            entries.forEach(entry -> parts.addAll(List.of(entry.getKey(), entry.getValue())));
            return parts;
        }
        return null;
    }

    @SuppressWarnings("unchecked")
    private static void changeEverything(Object root) {
        List<Object> all = new ArrayList<>();
        walk(root, new IdentityHashMap<>(), new StringBuilder(), all::add);
        for (Object object : all) {
            if (object instanceof Bean bean) {
                bean.amount = -1;
                bean.cache = "changed";
                bean.fromConstructor = -1;
            } else if (object instanceof Date date) {
                date.setTime(-1);
            } else if (object instanceof int[] numbers) {
                numbers[0] = -1;
            } else if (object instanceof Object[] array && array.length > 0) {
                array[0] = "changed";
            } else if (object instanceof ArrayList || object instanceof LinkedList || object instanceof ArrayDeque) {
                ((Collection<Object>) object).add("added");
            } else if (object instanceof HashSet<?> set) {
                set.clear();
            } else if (object.getClass() == Arrays.asList().getClass()) {
                ((List<Object>) object).set(1, "changed");
            } else if (object instanceof Map<?, ?> map
                    && object.getClass() != Map.of(1, 1).getClass()) {
                map.clear();
            }
        }
    }

    record Line(String item, BigDecimal price) {}

    record Order(LocalDate date, List<Line> lines, Object any) {}

    @Test
    void deeplyImmutableValuesAreShared() {
        Line line = new Line("tea", BigDecimal.ONE);
        for (Object value : List.of(
                new Order(LocalDate.EPOCH, List.of(line, line), Map.of("a", Set.of(DayOfWeek.MONDAY))),
                new Order(LocalDate.EPOCH, Collections.unmodifiableList(new ArrayList<>(List.of(line))), null),
                new Frozen(Optional.of(Collections.unmodifiableList(List.of(line)))),
                Collections.unmodifiableSet(new TreeSet<>(String.CASE_INSENSITIVE_ORDER)))) {
            ValueTemplate template = template(value);
            assertThat(template.instance()).isNotNull().isSameAs(template.instance());
        }
    }

    @Test
    void aCopySharesItsImmutableParts() {
        ValueTemplate template =
                template(new Order(LocalDate.EPOCH, new ArrayList<>(List.of(new Line("tea", BigDecimal.ONE))), null));
        Order one = (Order) template.instance();
        Order other = (Order) template.instance();
        assertThat(one.lines()).isNotSameAs(other.lines());
        assertThat(one.lines().get(0)).isSameAs(other.lines().get(0));
    }

    @Test
    void aMapKeepsItsAccessOrder() {
        Map<String, Integer> map = new LinkedHashMap<>(4, 0.75f, true);
        map.put("a", 1);
        map.put("b", 2);
        Map<?, ?> copy = (Map<?, ?>) template(map).instance();
        assertThat(copy.get("a")).isEqualTo(1);
        assertThat(copy.keySet().toArray()).containsExactly("b", "a");
        assertThat(template(Collections.unmodifiableMap(map)).shared()).isNull();
    }

    static class OfThread {
        final String thread = Thread.currentThread().getName();
    }

    static final class Constructed extends OfThread implements Serializable {}

    @Test
    void theConstructorOfANonSerializableSuperclassRunsForEachReader() {
        ValueTemplate template = template(new Constructed());
        assertThat(CompletableFuture.supplyAsync(template::instance, task -> new Thread(task, "other").start()))
                .succeedsWithin(Duration.ofSeconds(30))
                .hasFieldOrPropertyWithValue("thread", "other");
    }

    static final class Hooked implements Serializable {
        transient List<String> restored;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            restored = new ArrayList<>();
        }
    }

    record Counting(int generation, Date date) implements Serializable {
        Counting {
            generation++;
        }
    }

    record Reversing(List<String> items) implements Serializable {
        Reversing {
            Collections.reverse(items);
        }
    }

    /** Its hash code depends on a list that is not filled yet when a cycle reaches it. */
    static final class HashedByList implements Serializable {
        final List<Object> items = new ArrayList<>();

        @Override
        public boolean equals(Object other) {
            return other == this;
        }

        @Override
        public int hashCode() {
            return items == null ? 0 : items.size();
        }
    }

    @Test
    void uncopyableValuesHaveNoTemplate() {
        List<String> backing = new ArrayList<>(List.of("a"));
        HashedByList cyclic = new HashedByList();
        cyclic.items.add(new HashSet<>(Set.of(cyclic)));
        for (Object value : List.of(
                new Hooked(),
                List.of(new Frozen(new Hooked())),
                new Counting(0, new Date(0)),
                new Reversing(new ArrayList<>(List.of("a", "b"))),
                new Frozen(new AtomicInteger()),
                new IllegalStateException(),
                cyclic,
                List.of(Collections.unmodifiableList(backing), backing))) {
            assertThat(template(value)).as("%s", value.getClass()).isNull();
        }
    }
}
