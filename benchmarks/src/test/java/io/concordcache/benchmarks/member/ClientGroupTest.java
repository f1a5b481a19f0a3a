package io.concordcache.benchmarks.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientGroupTest {
    /** The read count of each client, by index. */
    private static final Map<Integer, AtomicInteger> READS = new ConcurrentHashMap<>();

    /** A client that has the key {@code k}. */
    public static final class Reader implements Subject {
        private final AtomicInteger reads = new AtomicInteger();

        @Override
        public void start(NodeAssignment seat) {
            READS.put(READS.size(), reads);
        }

        @Override
        public CacheAdapter open(ValueType type) {
            return new CacheAdapter() {
                @Override
                public @Nullable Object get(String key) {
                    reads.incrementAndGet();
                    return key.equals("k") ? key : null;
                }

                @Override
                public void put(String key, Object value) {}

                @Override
                public void putAll(Map<String, Object> entries) {}
            };
        }
    }

    @BeforeEach
    void settings() {
        READS.clear();
        System.setProperty(ClientGroup.CLIENT, Reader.class.getName());
        System.setProperty(ClientGroup.SIZE, "3");
    }

    @AfterEach
    void forget() {
        System.clearProperty(ClientGroup.CLIENT);
        System.clearProperty(ClientGroup.SIZE);
    }

    private static List<Integer> reads() {
        return READS.values().stream().map(AtomicInteger::get).toList();
    }

    @Test
    void clientsReadRoundRobin() throws Exception {
        ClientGroup crowd = new ClientGroup();
        crowd.start(new NodeAssignment(0, List.of(1), List.of(2), Path.of("")));
        CacheAdapter unused = crowd.open(ValueType.STRING);
        crowd.hold(1, "k");
        assertThat(reads()).containsExactly(3, 0, 0);
        crowd.hold(1, "k");
        assertThat(reads()).containsExactly(3, 3, 0);
        crowd.hold(3, "k");
        assertThat(reads()).containsExactly(6, 6, 3);
        assertThatThrownBy(() -> crowd.hold(1, "other")).hasMessage("there is no value for other");
    }
}
