package io.concordcache.benchmarks.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WorkloadRunnerTest {
    private static final int KEYS = OperationType.UNREAD + 1000;

    private final Seen seen = new Seen();

    /** Contains every key and records the calls. */
    private static final class Seen implements CacheAdapter {
        private final List<String> gets = Collections.synchronizedList(new ArrayList<>());
        private final List<String> puts = Collections.synchronizedList(new ArrayList<>());

        @Override
        public Object get(String key) {
            gets.add(key);
            return key;
        }

        @Override
        public void put(String key, Object value) {
            puts.add(key);
        }

        @Override
        public void putAll(Map<String, Object> entries) {
            entries.forEach(this::put);
        }
    }

    private WorkloadResult run(OperationType work, int threads) throws Exception {
        return new WorkloadRunner(seen, new WorkloadSpec(work, ValueType.STRING, 10, KEYS, threads, 20)).run();
    }

    @Test
    void eachKeyIsReadBeforeOneIsReadAgain() throws Exception {
        assertThat(run(OperationType.GET_NEXT, 1).operations()).isEqualTo(seen.gets.size());
        int each = KEYS - OperationType.UNREAD;
        do {
            int before = seen.gets.size();
            WorkloadResult unused = run(OperationType.GET_NEXT, 1); // continues where the previous run stopped
            assertThat(seen.gets).hasSizeGreaterThan(before);
        } while (seen.gets.size() <= each);
        assertThat(new HashSet<>(seen.gets.subList(0, each))).hasSize(each);
    }

    @Test
    @Tag("slow")
    void writtenKeysAreNotRead() throws Exception {
        WorkloadResult done = run(OperationType.PUT_UNREAD, 1);
        assertThat(done.operations()).isEqualTo(seen.puts.size());
        assertThat(done.latencies().getTotalCount()).isEqualTo(seen.puts.size());
        assertThat(seen.gets)
                .isNotEmpty()
                .hasSize((seen.puts.size() + 49) / 50)
                .allMatch(key -> key.compareTo(WorkloadRunner.key(KEYS - OperationType.UNREAD)) < 0);
        assertThat(seen.puts).allMatch(key -> key.compareTo(WorkloadRunner.key(KEYS - OperationType.UNREAD)) >= 0);
        assertThat(Collections.disjoint(seen.gets, seen.puts)).isTrue();
    }

    @Test
    void putsOneKeyRepeatedly() throws Exception {
        assertThat(RepeatedPut.of(new RepeatedPut("k", 10, 0).toLine())
                        .run(seen)
                        .operations())
                .isEqualTo(1);
        assertThat(seen.puts).containsExactly("k");
        WorkloadResult done = new RepeatedPut("k", 10, 5).run(seen);
        assertThat(done.nanos()).isGreaterThanOrEqualTo(5_000_000);
        assertThat(seen.puts).hasSize((int) done.operations() + 1).containsOnly("k");
    }
}
