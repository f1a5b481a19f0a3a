package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A rolling replacement stops the next member as soon as the last one has started, which must then be electable. */
@Timeout(180)
@Tag("slow")
class RejoinIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<TcpProxy> proxies = new ArrayList<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private List<Member> ports;
    private LocalCluster cluster;

    enum Abort {
        STOP,
        INTERRUPT,
        CLOSE
    }

    /** A new JVM on a busy machine needs seconds to open these connections. */
    @BeforeEach
    void loseAMemberAndHoldVoteConnections() throws IOException {
        ports = LocalCluster.freeMembers("m1", "m2", "m3", "l1", "l2", "l3");
        for (int i = 0; i < 3; i++) {
            proxies.add(TcpProxy.forMember(ports, i));
        }
        cluster = LocalCluster.start(ports.subList(0, 3), settings -> TcpProxy.behindProxy(settings, ports));
        cluster.stop("m3");
        Disks.delete(cluster.directory("m3"));
        var _ = TextCache.create(cluster.store("m1"));
        proxies.forEach(proxy -> proxy.holdNewGrpcConnections(release));
    }

    @AfterEach
    void close() throws IOException {
        release.complete(null);
        cluster.close();
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
    }

    @Test
    void theStartWaitsForSlowVoteConnections() {
        CompletableFuture<MemberStore> start = CompletableFuture.supplyAsync(
                () -> cluster.startMember(ports.get(2)), task -> new Thread(task).start());

        try {
            await().atMost(PATIENCE).until(() -> proxies.stream().limit(2).allMatch(TcpProxy::hasHeldAConnection));
            await().during(Duration.ofSeconds(4)).until(() -> !start.isDone());
        } finally {
            release.complete(null);
            start.join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStartThatIsAbortedDuringTheWaitFailsAndKeepsTheRetiredData(Abort abort) throws IOException {
        try (MemberSupervisor supervisor =
                new MemberSupervisor(cluster.settings(ports.get(2), false), MemberCloseIT.registrations())) {
            FutureTask<Void> start = new FutureTask<>(supervisor::awaitService, null);
            Thread thread = new Thread(start);
            thread.start();
            await().atMost(PATIENCE)
                    .until(() -> Stream.of(thread.getStackTrace())
                            .anyMatch(frame -> frame.getMethodName().equals("awaitConnections")));
            Path retired = Files.createDirectories(cluster.directory("m3").resolve("retired/data"));

            switch (abort) {
                case STOP -> supervisor.latest().ended().complete(new Decision.Stop("it was removed"));
                case INTERRUPT -> thread.interrupt();
                case CLOSE -> supervisor.latest().close();
            }

            assertThat(start).failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(StartException.class);
            assertThat(retired).exists();
        }
    }
}
