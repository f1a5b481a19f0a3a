package io.concordcache.raft.jdbc;

import io.concordcache.raft.jdbc.ReplicaLagMeter.Scope;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;

/** Measures each known replica against each known primary, from the first question about their lag. Not thread-safe. */
final class MonitoredReplicas {
    private final Duration lag;
    private final IdentityHashMap<DataSource, ReplicaLagMeter> primaries = new IdentityHashMap<>();
    private final Set<DataSource> replicas = Collections.newSetFromMap(new IdentityHashMap<>());
    private List<ReplicaMonitor> monitors = List.of();
    private boolean isMeasuring;

    MonitoredReplicas(Duration lag) {
        this.lag = lag;
    }

    /** Replaces all monitors if a data source is new, because their proofs lack a new primary. */
    void add(List<DataSource> foundPrimaries, List<DataSource> foundReplicas) {
        int known = dataSourceCount();
        for (DataSource source : foundPrimaries) {
            primaries.computeIfAbsent(
                    source, _ -> new ReplicaLagMeter(lag, Scope.ANY_DATABASE, PrimaryConnections.of(source)));
        }
        replicas.addAll(foundReplicas);
        if (dataSourceCount() > known) {
            List<ReplicaLagMeter> meters = List.copyOf(primaries.values());
            monitors.forEach(ReplicaMonitor::close);
            monitors = replicas.stream()
                    .map(source -> new ReplicaMonitor(source, meters))
                    .toList();
        }
        if (isMeasuring) {
            monitors.forEach(ReplicaMonitor::demand);
        }
    }

    /** Counts the primaries and the replicas. */
    int dataSourceCount() {
        return primaries.size() + replicas.size();
    }

    /** See {@link ReplicaMonitor#isWithinLagSince}. */
    boolean areWithinLagSince(long nanos) {
        isMeasuring = true;
        boolean areWithinLag = true;
        for (ReplicaMonitor replica : monitors) {
            areWithinLag &= replica.isWithinLagSince(nanos); // keeps each monitor running
        }
        return areWithinLag;
    }

    void close() {
        monitors.forEach(ReplicaMonitor::close);
        primaries.values().forEach(ReplicaLagMeter::close);
    }
}
