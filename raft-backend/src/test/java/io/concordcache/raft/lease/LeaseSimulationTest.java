package io.concordcache.raft.lease;

import static io.concordcache.raft.lease.SimulationRunner.assertCaught;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lease reads are linearizable under faults, and each step of the protocol is necessary for that. */
@Tag("slow")
class LeaseSimulationTest {
    /** A million seeds take about half an hour on two cores. */
    private static final long SEEDS = SampleSize.of("concord.lease.seeds", 10_000);

    @Test
    @Tag("sampled")
    void everyHistoryIsLinearizable() {
        LongAdder byLease = new LongAdder();
        LongAdder byQuorum = new LongAdder();
        LongAdder writes = new LongAdder();
        LongAdder elections = new LongAdder();
        LongAdder releases = new LongAdder();
        long first = Seeds.of("concord.lease.first", 1);
        String violations = SimulationRunner.violations(first, SEEDS, LeaseSimulation::new, simulation -> {
            byLease.add(simulation.leaseReads);
            byQuorum.add(simulation.barrierReads);
            writes.add(simulation.acknowledged);
            elections.add(simulation.elections);
            releases.add(simulation.releases);
        });
        System.out.println(SEEDS + " seeds: " + byLease + " reads by lease, " + byQuorum + " by quorum, " + writes
                + " writes, " + elections + " leaders");
        assertThat(violations).isEmpty();
        assertThat(byLease.sum()).isGreaterThan(100 * SEEDS);
        assertThat(byQuorum.sum()).isGreaterThan(SEEDS);
        assertThat(writes.sum()).isGreaterThan(20 * SEEDS);
        assertThat(elections.sum()).isGreaterThan(SEEDS);
        assertThat(releases.sum()).isGreaterThan(SEEDS);
    }

    @Test
    void aReleaseThatEndsTheLeaseOfALaterRunIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            List<Command> effective(List<Command> commands) {
                return releasingAllRuns(commands);
            }
        });
    }

    @Test
    void aLeaderThatDoesNotWaitForHoldersIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            long matching(long known) {
                return Long.MAX_VALUE;
            }
        });
    }

    @Test
    void aNewLeaderThatKnowsNoHoldersIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            void elected(SimulatedMember member) {
                member.forgetHolders();
            }
        });
    }

    @Test
    void aNewLeaderThatTakesWhatItAppliedAsStableIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            void ready(SimulatedMember member) {
                member.leases.advanceStable(member.applied);
            }
        });
    }

    @Test
    void aReadOfAnUnstableValueIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            boolean isSettled(SimulatedMember member, int key) {
                return true;
            }
        });
    }

    @Test
    void aLeaseCheckedAfterTheReadIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            boolean asksAfterwards() {
                return true;
            }
        });
    }

    @Test
    void aFollowerThatDoesNotTrackEntriesIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            boolean looksAtEntries() {
                return false;
            }
        });
    }

    @Test
    void aDeposedLeaderThatKeepsItsLeaseIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            void follows(ReadLeases leases, int of) {}
        });
    }

    @Test
    void aLeaderThatSendsAnUnstableCommitIndexIsCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            int tells(int commit, long stable) {
                return commit;
            }
        });
    }

    @Test
    void aLeaseThatIsKeptWhileASnapshotIsLoadedIsCaught() {
        assertCaught(1206, seed -> new LeaseSimulation(seed) {
            @Override
            void taken(ReadLeases leases) {}
        });
    }

    @Test
    void aSnapshotWithoutHoldersIsCaught() {
        assertCaught(501, seed -> new LeaseSimulation(seed) {
            @Override
            Map<String, Long> leasesOf(Map<String, Long> snapshot) {
                return new TreeMap<>();
            }
        });
    }
}
