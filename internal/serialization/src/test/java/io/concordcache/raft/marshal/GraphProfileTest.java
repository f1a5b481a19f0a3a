package io.concordcache.raft.marshal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.copy.TemplateCompiler;
import java.io.IOException;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary values skip the expensive checks, and others do not. */
class GraphProfileTest {
    private final StandardMarshaller marshaller = newMarshaller();

    @TempDir
    Path directory;

    static class Bean implements Serializable {
        Object link;

        Bean(Object link) {
            this.link = link;
        }
    }

    record Row(Object part) {}

    static final class Hooked extends Bean {
        Hooked(Object link) {
            super(link);
        }

        private Object readResolve() {
            return Objects.requireNonNull(link);
        }
    }

    static final class Hashed implements Serializable {
        final transient String name = String.valueOf(1);

        @Override
        public boolean equals(Object other) {
            return other instanceof Hashed that && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    private static StandardMarshaller newMarshaller() {
        return new StandardMarshaller(ClassFilter.of(FilterMode.OFF, List.of()), Bean.class.getClassLoader())
                .with(GraphOptions.forValues(1 << 20));
    }

    private static void configureLog(String... arguments) throws JMException {
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "vmLog",
                        new Object[] {arguments},
                        new String[] {String[].class.getName()});
    }

    /** Returns what the JVM logs for this thread during the second run, which links no code. The first line identifies the thread. */
    private List<String> stackWalksAndExceptionsOf(Runnable work) throws IOException, JMException {
        Runnable marked = () -> {
            var _ = new ArrayStoreException();
            work.run();
        };
        marked.run();
        Path log = directory.resolve("jvm.log");
        configureLog("output=" + log, "what=stackwalk=debug,stacktrace=info", "decorators=tid");
        try {
            marked.run();
        } finally {
            configureLog("output=" + log, "what=all=off");
        }
        List<String> lines = Files.readAllLines(log).stream()
                .dropWhile(line -> !line.contains("ArrayStoreException"))
                .toList();
        String thread = lines.get(0).substring(0, lines.get(0).indexOf(']') + 1);
        return lines.stream().skip(1).filter(line -> line.startsWith(thread)).toList();
    }

    @Test
    void aLargeValueWalksNoStack() throws Exception {
        List<Object> value = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            value.add(new Row(Collections.unmodifiableList(new ArrayList<>(List.of(new Bean(value), "text" + i)))));
            value.add(new InheritedFieldsTest.Entity(i));
        }
        assertThat(stackWalksAndExceptionsOf(() -> marshaller.marshal(value)).size())
                .isZero();
    }

    @Test
    void anImmutableListCreatesNoException() throws Exception {
        assertThat(stackWalksAndExceptionsOf(() -> TemplateCompiler.isDeeplyImmutable(List.of(1, 2, 3))))
                .isEmpty();
    }

    @Test
    void eachKindOfNestingCountsTowardTheLimit() {
        for (UnaryOperator<Object> wrap : List.<UnaryOperator<Object>>of(
                part -> new Bean(new Bean(part)),
                Row::new,
                part -> new Bean(Map.of(1, part)),
                part -> new Bean(Optional.of(part)),
                part -> Collections.unmodifiableList(Arrays.asList(part, 1)))) {
            Object deep = Stream.iterate("leaf", wrap).skip(46).findFirst().orElseThrow();
            assertThatThrownBy(() -> marshaller.marshal(deep)).hasMessageContaining("nesting than the 90");
        }
    }

    @Test
    void knownClassesAreReadBackWhereTheValueDecides() {
        List.of(new Hooked(1), new Hashed())
                .forEach(readable -> assertThat(marshaller.findLoss(readable)).isNull());

        for (Object unreadable : List.of(
                new Hooked(null),
                new HashSet<>(List.of(new Hashed())),
                Map.of(new Hashed(), 1, 2, 3),
                Collections.nCopies(10_000, 1))) {
            assertThat(marshaller.findLoss(unreadable)).contains("cannot be read back");
        }
    }

    @Test
    void earlierValuesChangeNeitherBytesNorLosses() {
        for (int seed = 0; seed < 300; seed++) {
            StandardMarshaller used = newMarshaller();
            used.marshal(new Bean(new InheritedFieldsTest.Entity(1)));
            Object value = new Bean(RandomGraph.of(seed));

            assertThat(used.marshal(value)).isEqualTo(newMarshaller().marshal(value));
            assertThat(marshaller.findLoss(value)).isEqualTo(newMarshaller().findLoss(value));
        }
    }

    record Batch(List<String> items) {
        Batch {
            Objects.checkIndex(0, items.size());
        }
    }

    @Test
    void aRecordWithAnEditedComponentIsReadBack() {
        Batch batch = new Batch(new ArrayList<>(List.of("item")));
        assertThat(marshaller.findLoss(batch)).isNull();
        batch.items.clear();
        assertThat(marshaller.findLoss(batch)).contains("cannot be read back");
    }

    @Test
    void aSharedCollectionIsReadBack() {
        List<String> shared = new ArrayList<>(Collections.nCopies(1_000, "text"));
        assertThat(marshaller.findLoss(
                        Stream.generate(() -> shared).limit(1_100).toList()))
                .contains("cannot be read back");
    }
}
