package io.concordcache.raft.membership;

import io.concordcache.raft.membership.Violation.Kind;
import io.concordcache.raft.wire.ClusterId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the writes that the simulated clusters acknowledge and the reads that they return. */
final class SimulatedHistory {
    private final Set<Object> superseded = new HashSet<>();
    private final Set<Object> recoveries = new HashSet<>();
    private final List<SimulatedHost> hosts;

    /** The newest entry that was acknowledged. */
    SimulatedEntry last;

    /** Of the cluster that acknowledged it. */
    ClusterId lastId = ClusterId.NONE;

    int clusters;

    /** Of the cluster that was recovered last. */
    ClusterId recoveredId = ClusterId.NONE;

    SimulatedHistory(List<SimulatedHost> hosts) {
        this.hosts = hosts;
    }

    void committed(SimulatedEntry entry, ClusterId by) {
        if (superseded.contains(entry.lineage())) {
            throw new Violation(Kind.SECOND_CLUSTER, "a superseded cluster committed " + entry);
        }
        if (last != null && last.lineage() == entry.lineage()) {
            if (!SimulatedEntry.contains(entry, last)) {
                throw new Violation(Kind.LOST_WRITE, last + " is missing");
            }
        } else if (!recoveries.contains(entry.lineage())) {
            if (hasQuorumOfData()) {
                throw new Violation(Kind.SECOND_CLUSTER, "a quorum of " + last.membership() + " still has its data");
            }
            clusters++;
        }
        if (last != null && last.lineage() != entry.lineage()) {
            superseded.add(last.lineage());
        }
        last = entry;
        lastId = by;
    }

    /** Whether the cluster that acknowledged last could do so again. */
    boolean hasQuorumOfData() {
        return last != null
                && last.membership()
                        .isQuorum(voter -> hosts.stream()
                                .flatMap(host -> Stream.of(
                                        host.directory,
                                        host.directory == null || host.settings.startsEmpty()
                                                ? null
                                                : host.directory.retired))
                                .anyMatch(directory -> directory != null
                                        && directory.member.id().equals(voter.id())
                                        && directory.log != null
                                        && directory.log.lineage() == last.lineage()));
    }

    /** A recovery must keep each acknowledged entry that a survivor has. Returns the lineage that it begins. */
    Object recovered(SimulatedMember by, List<SimulatedMember> survivors) {
        for (SimulatedMember survivor : survivors) {
            SimulatedEntry kept = last;
            while (kept != null && !SimulatedEntry.contains(survivor.directory.log, kept)) {
                kept = kept.previous();
            }
            if (kept != null && kept.lineage() == last.lineage() && !SimulatedEntry.contains(by.directory.log, kept)) {
                throw new Violation(Kind.LOST_WRITE, "the recovery by " + by + " drops " + kept + " of " + survivor);
            }
        }
        recoveredId = by.directory.clusterId;
        Object lineage = new Object();
        recoveries.add(lineage);
        return lineage;
    }

    void read(SimulatedMember reader) {
        if (!SimulatedEntry.contains(reader.applied, last)) {
            throw new Violation(Kind.STALE_READ, reader + " misses " + last);
        }
    }
}
