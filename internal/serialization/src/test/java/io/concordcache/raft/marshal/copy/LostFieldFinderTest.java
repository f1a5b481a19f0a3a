package io.concordcache.raft.marshal.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.marshal.StandardMarshaller;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LostFieldFinderTest {
    private final StandardMarshaller marshaller = new StandardMarshaller(
            ClassFilter.of(FilterMode.OFF, List.of()), getClass().getClassLoader());

    static class Node implements Serializable {
        Object next;
    }

    static class Attributes extends HashMap<String, Object> {}

    static class Line implements Serializable {
        final int number;
        transient Object helper = "memo";
        transient String sku;

        Line(int number, String sku) {
            this.number = number;
            this.sku = sku;
        }

        @Override
        public String toString() {
            return number + " " + sku;
        }
    }

    private String find(Object value, Function<Object, Object> storedForm) {
        return new LostFieldFinder(value, storedForm).findIn(marshaller.unmarshal(marshaller.marshal(value)));
    }

    /** Without {@code hashCode}, a copy has another order. */
    private static Set<Line> lines(String lastSku) {
        Set<Line> lines = new HashSet<>();
        IntStream.range(0, 50).forEach(number -> lines.add(new Line(number, number == 49 ? lastSku : null)));
        return lines;
    }

    @Test
    void ordinaryClassesHaveNoOmittedFields() {
        Node cycle = new Node();
        Attributes attributes = new Attributes();
        attributes.put("owner", cycle);
        cycle.next = new Object[] {attributes, new Date(0), new int[1], cycle};

        assertThat(OmittedFields.existIn(cycle)).isFalse();
    }

    @Test
    void omittedFieldsAreFoundInEachContainer() {
        Line line = new Line(0, null);
        Attributes attributes = new Attributes();
        attributes.put("line", line);
        List<Object> large = new ArrayList<>();
        IntStream.range(0, 1000).forEach(i -> large.add(new Node()));
        large.add(line);

        assertThat(List.of(
                        new Line[] {line},
                        Map.of(line, 1),
                        Map.entry(1, line),
                        Optional.of(line),
                        new AtomicReference<>(line),
                        attributes,
                        large))
                .allMatch(OmittedFields::existIn);
    }

    @Test
    void anotherOrderOfASetIsNoLoss() {
        assertThat(find(lines(null), Object::toString)).isNull();
    }

    @Test
    void theFieldOfOneElementIsNamedAndNotItsHelper() {
        assertThat(find(lines("A-1"), Object::toString)).contains("field sku of " + Line.class.getName());
    }

    @Test
    void aLockIsALossIfTheCopyCannotBeStoredWithoutIt() {
        Line line = new Line(0, null);
        line.helper = new Object();

        assertThat(find(line, value -> ((Line) value).helper == null ? null : "text"))
                .contains("field helper");
    }

    @Test
    void withoutAStoredFormEachDifferenceExceptALockIsALoss() {
        Line line = new Line(0, null);
        assertThat(find(line, value -> null)).contains("field helper");

        line.helper = new Object();
        assertThat(find(line, value -> null)).isNull();
    }
}
