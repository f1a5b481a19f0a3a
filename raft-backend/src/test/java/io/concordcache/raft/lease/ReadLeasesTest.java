package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests behavior outside the protocol, which {@link LeaseSimulationTest} covers. */
class ReadLeasesTest {
    private static final Bytes KEY = Bytes.wrap(new byte[1]);

    private final ReadLeases leases = new ReadLeases("m1");

    /** Includes reads that no lease serves, since they are the reason to request one. */
    @Test
    void everyKindOfReadSetsTheReadFlag() {
        assertThat(leases.takeReads()).isFalse();
        assertThat(leases.mayRead(1, KEY, 0)).isFalse();
        assertThat(leases.takeReads()).isTrue();
        assertThat(leases.takeReads()).isFalse();
        assertThat(leases.mayReadAll(1, List.of(KEY), 0)).isFalse();
        assertThat(leases.takeReads()).isTrue();
    }
}
