package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import java.io.IOException;
import java.util.Set;

/** Counts the packets that the voters of a cluster exchange for each log entry, from its creation on. */
final class ReplicationMeter {
    private final Deployment deployment;
    private final Testbed testbed;
    private final long firstIndex;
    private final Set<Integer> ports;
    private final long firstPackets;

    ReplicationMeter(Deployment deployment, Testbed testbed)
            throws IOException, BenchmarkFailedException, InterruptedException {
        this.deployment = deployment;
        this.testbed = testbed;
        firstIndex = deployment.cluster().leader().lastIndex();
        ports = deployment.portsBetweenVoters();
        firstPackets = testbed.packets(ports);
    }

    double packetsPerEntry() throws BenchmarkFailedException, InterruptedException {
        long packets = testbed.packets(ports) - firstPackets;
        return (double) packets
                / (double) Math.max(1, deployment.cluster().leader().lastIndex() - firstIndex);
    }
}
