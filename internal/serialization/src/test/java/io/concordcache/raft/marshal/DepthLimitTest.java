package io.concordcache.raft.marshal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.marshal.copy.ValueTemplates;
import java.io.Serializable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class DepthLimitTest {
    /** Adds two levels per node, with the highest stack use. */
    static final class Node implements Serializable {
        final Set<Node> next = new HashSet<>();
    }

    private static Node chain(int levels) {
        Node first = new Node();
        for (int i = 2; i < levels; i += 2) {
            Node outer = new Node();
            outer.next.add(first);
            first = outer;
        }
        return first;
    }

    private static StandardMarshaller marshaller(int maxDepth) {
        return new StandardMarshaller(ClassFilter.of(FilterMode.OFF, List.of()), Node.class.getClassLoader(), maxDepth);
    }

    private static void onStackOf(int kilobytes, Runnable action) throws Exception {
        FutureTask<Void> task = new FutureTask<>(action, null);
        new Thread(null, task, "deep", kilobytes * 1024L).start();
        task.get();
    }

    /** The need depends on the JIT: about 600 KB when interpreted, and 880 KB once C1 has compiled the reader. */
    @Test
    void theDefaultFitsOnADefaultStack() throws Exception {
        StandardMarshaller marshaller = marshaller(StandardMarshaller.DEFAULT_MAX_DEPTH);
        onStackOf(1024, () -> {
            Object read = marshaller.unmarshal(marshaller.marshal(chain(StandardMarshaller.DEFAULT_MAX_DEPTH)));
            assertThat(ValueTemplates.of(marshaller, read).instance()).isInstanceOf(Node.class);
        });
    }

    @Test
    void beyondTheLimitWriterAndReaderNameTheSetting() {
        byte[] bytes = marshaller(300).marshal(chain(300));
        assertThatThrownBy(() -> marshaller(298).marshal(chain(310)))
                .hasMessageContainingAll("nesting than the 298", "serialization.max-depth");
        assertThatThrownBy(() -> marshaller(200).unmarshal(bytes))
                .hasMessageContainingAll("nesting than the 200", "serialization.max-depth");
    }

    @Test
    void reportsALimitTooDeepForTheStack() throws Exception {
        onStackOf(
                256,
                () -> assertThatThrownBy(() -> marshaller(100_000).marshal(chain(50_000)))
                        .isInstanceOf(MarshalException.class)
                        .hasMessageContaining("-Xss"));
    }
}
