package io.concordcache.server.runbook;

import io.concordcache.raft.settings.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that each need clusters of their own. */
@Timeout(240)
abstract class ClusterFixture {
    static final String THREE_VOTERS = "--members-voters 3";

    @TempDir
    Path temporary;

    private final List<ServerCluster> clusters = new ArrayList<>();

    /** A cluster that is not started yet; see {@link ServerCluster#ServerCluster}. */
    final ServerCluster define(String names, Durability durability, String options) {
        ServerCluster cluster =
                new ServerCluster(temporary.resolve("cluster-" + clusters.size()), names, durability, options);
        clusters.add(cluster);
        return cluster;
    }

    /** A running cluster with the entry {@code k=old}. */
    final ServerCluster bootstrap(String names, Durability durability, String options) {
        ServerCluster cluster = define(names, durability, options);
        cluster.bootstrap();
        return cluster;
    }

    @AfterEach
    final void killServers(TestInfo test) {
        System.out.println("=== " + test.getDisplayName());
        clusters.forEach(ServerCluster::close);
    }
}
