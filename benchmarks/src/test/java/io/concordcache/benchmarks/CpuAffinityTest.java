package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CpuAffinityTest {

    @Test
    void assignsDedicatedCoresToEachProcess() {
        CpuAffinity cores = new CpuAffinity(2, CpuAffinity.numbers("0-2,8,10-11"));
        assertThat(cores.command(0)).containsExactly("taskset", "-c", "0,1");
        assertThat(cores.command(1)).containsExactly("taskset", "-c", "2,8");
        assertThat(cores.command(2)).containsExactly("taskset", "-c", "10,11");
    }

    @Test
    void sharedCoresAreNotPinned() {
        assertThat(CpuAffinity.SHARED.command(3)).isEqualTo(List.of());
    }

    @Test
    void detectsTheAvailableCores() throws IOException {
        assertThat(CpuAffinity.ofThisMachine(1).all()).isNotEmpty();
    }
}
