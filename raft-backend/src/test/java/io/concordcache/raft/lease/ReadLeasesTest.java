package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests single rules; {@link LeaseSimulationTest} covers the protocol as a whole. */
class ReadLeasesTest {
    private static final Bytes KEY = Bytes.wrap(new byte[1]);

    private final ReadLeases leases = new ReadLeases("m1", 1);
    private final ReadLeases earlierRun = new ReadLeases("m1", 2);
    private final ReadLeases leader = new ReadLeases("m2", 3);
    private long index;

    private void apply(Command command) {
        leader.applied(++index, List.of(command), 0);
    }

    @Test
    void aReleaseEndsAllEarlierGrantsOfItsRun() {
        apply(leases.request(1_000, 0));
        apply(leases.request(1_000, 0));
        assertThat(leader.mayHold("m1", 0)).isTrue();

        apply(leases.release(0));

        assertThat(leader.mayHold("m1", 0)).isFalse();
        assertThat(leader.holders(0)).isEmpty();
    }

    @Test
    void aReleaseDoesNotEndALaterGrantOfItsRun() {
        apply(leases.request(1_000, 0));
        Command release = leases.release(0);
        apply(leases.request(1_000, 0));

        apply(release);

        assertThat(leader.mayHold("m1", 0)).isTrue();
    }

    @Test
    void theDelayedMessagesOfAnEarlierRunNeitherShortenNorEndALease() {
        apply(leases.request(1_000, 0));

        apply(earlierRun.request(10, 0));
        apply(earlierRun.release(0));

        assertThat(leader.mayHold("m1", 1_000_000_000)).isTrue();
        assertThat(leader.holders(0).get("m1")).isGreaterThan(1_000);
    }

    /** That is what release 0.7.0 sends. */
    @Test
    void aReleaseThatNamesNoGrantEndsNone() {
        apply(leases.request(1_000, 0));

        apply(new ControlCommand.RenewLease("m1", 0, 0));

        assertThat(leader.mayHold("m1", 0)).isTrue();
    }

    /** A leader of release 0.7.0 ends the lease of whichever holder the command has. */
    @Test
    void theHolderOfAReleaseIsNoMember() {
        apply(leases.request(1_000, 0));

        String holder = leases.release(0).holder();

        assertThatThrownBy(() -> Member.parse(holder + "=localhost:7800")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anExpiredLeaseNeedsNoRelease() {
        assertThat(leases.release(0)).isNull();
        apply(leases.request(1_000, 0));
        assertThat(leases.release(2_000_000_000)).isNull();
    }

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
