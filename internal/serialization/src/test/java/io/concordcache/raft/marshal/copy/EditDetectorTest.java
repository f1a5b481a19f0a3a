package io.concordcache.raft.marshal.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EditDetectorTest {
    static class Base {
        long id = 1000;
    }

    static final class Bean extends Base implements Serializable {
        double amount;
        Object link = this;
        transient Object derived;
    }

    record Holder(Object part) {}

    static final class Replaced implements Serializable {
        final int[] data = {1};

        private Object writeReplace() {
            return List.of(data[0]);
        }
    }

    private static <T> void assertDetects(T part, Function<T, Object> wrap, Consumer<T> edit) {
        EditDetector detector = EditDetector.of(Map.of("key", new Holder(Optional.of(wrap.apply(part)))), 100);
        assertThat(detector.isUntouched()).isTrue();
        edit.accept(part);
        assertThat(detector.isUntouched()).isFalse();
    }

    @Test
    void detectsEditsOfFields() {
        assertDetects(new Bean(), Holder::new, bean -> bean.id++);
        assertDetects(new Bean(), Holder::new, bean -> bean.amount = -0.0);
        assertDetects(new Bean(), Holder::new, bean -> bean.link = null);
        assertDetects(new Bean(), Holder::new, bean -> bean.derived = "text");
        assertDetects(new Replaced(), Holder::new, replaced -> replaced.data[0]++);
        assertDetects(new Date(0), Holder::new, date -> date.setTime(1));
    }

    @Test
    void detectsEditsBehindViews() {
        assertDetects(new ArrayList<>(List.of(1, 2)), Collections::unmodifiableList, Collections::reverse);
        assertDetects(new HashMap<>(Map.of(1, 2)), Collections::unmodifiableMap, map -> map.put(1, 3));
        assertDetects(new HashSet<Integer>(), Collections::unmodifiableSet, set -> set.add(1));
        assertDetects(new String[] {"old"}, Arrays::asList, array -> array[0] = "new");
        assertDetects(new Bean(), bean -> Collections.unmodifiableList(List.of(bean)), bean -> bean.id++);
    }

    @Test
    void leavesHiddenStateAndLargeGraphsToSerialization() {
        Bean bean = new Bean();
        bean.derived = new ArrayList<>();
        for (Object part : List.of(
                bean,
                new StringBuilder(),
                new AtomicInteger(),
                Collections.unmodifiableSet(new HashMap<>().keySet()),
                Stream.generate(Bean::new).limit(101).toList())) {
            assertThat(EditDetector.of(new Holder(part), 100)).isNull();
        }
    }

    static final class Generated {
        final Long id = null;
    }

    @Test
    void detectsAFinalFieldThatAFrameworkSets() throws ReflectiveOperationException {
        Generated entity = new Generated();
        EditDetector detector = EditDetector.of(entity, 100);
        Field id = Generated.class.getDeclaredField("id");
        id.setAccessible(true);
        id.set(entity, 1L);
        assertThat(detector.isUntouched()).isFalse();
    }
}
