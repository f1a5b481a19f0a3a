package io.concordcache.raft.member;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rolling replacement stops the next member as soon as the last one has started, which must then be electable. */
@Timeout(180)
@Tag("slow")
class RejoinIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A new JVM on a busy machine needs seconds to open these connections. */
    @Test
    void theStartWaitsForSlowVoteConnections() throws Exception {
        List<Member> ports = LocalCluster.freeMembers("m1", "m2", "m3", "l1", "l2", "l3");
        try (SlowProxy one = SlowProxy.forMember(ports, 0);
                SlowProxy two = SlowProxy.forMember(ports, 1);
                SlowProxy three = SlowProxy.forMember(ports, 2);
                LocalCluster cluster =
                        LocalCluster.start(ports.subList(0, 3), settings -> SlowProxy.behindProxy(settings, ports))) {
            cluster.stop("m3");
            Disks.delete(cluster.directory("m3"));
            var unused = TextCache.create(cluster.store("m1"));
            CompletableFuture<Void> release = new CompletableFuture<>();
            List.of(one, two, three).forEach(proxy -> proxy.holdNewGrpcConnections(release));

            CompletableFuture<MemberStore> start = CompletableFuture.supplyAsync(
                    () -> cluster.startMember(ports.get(2)), task -> new Thread(task).start());

            try {
                await().atMost(PATIENCE).until(() -> one.hasHeldAConnection() && two.hasHeldAConnection());
                await().during(Duration.ofSeconds(4)).until(() -> !start.isDone());
            } finally {
                release.complete(null);
                start.join();
            }
        }
    }
}
