package io.concordcache.benchmarks.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ShardBenchmarksTest {
    @Test
    void invalidArgumentsAreUsageErrors() {
        StringWriter err = new StringWriter();
        assertThat(ShardBenchmarks.run(new PrintWriter(err), "--heap", "1")).isEqualTo(2);
        assertThat(ShardBenchmarks.run(new PrintWriter(err), "throughput")).isEqualTo(2);
        assertThat(err.toString()).contains("--heap 64", "throughput");
    }

    @Test
    void imbalanceCountsAnUnderfilledShard() {
        assertThat(CapacityBenchmark.imbalance(new long[] {110, 110, 110, 70})).isEqualTo(0.3);
    }
}
