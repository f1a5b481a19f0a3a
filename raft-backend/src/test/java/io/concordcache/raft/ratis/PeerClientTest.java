package io.concordcache.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.Request;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("slow")
class PeerClientTest {
    /** Callers and the member itself each have an entry in flight; both would wait for the former leader. */
    @Test
    void aLeaderChangeFailsAllEntriesInFlight() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                PeerClient forwarding =
                        new PeerClient("concord", LinkCompression.OFF, null, Traces.none(), Duration.ofHours(1))) {
            Member leader = new Member("m1", "127.0.0.1", silent.getLocalPort());
            Member self = new Member("m2", "127.0.0.1", 1);
            CompletableFuture<AppendResult> first = forwarding.append(leader, self, LogEntry.registration(0));
            CompletableFuture<AppendResult> second = forwarding.append(leader, self, LogEntry.registration(0));
            assertThat(first).isNotDone();
            assertThat(second).isNotDone();
            forwarding.leaderChanged();
            assertThat(first).isCompletedExceptionally();
            assertThat(second).isCompletedExceptionally();
        }
    }

    @Test
    void aSilentLeaderIsAbandonedLongBeforeTheOperationTimeout() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                PeerClient forwarding =
                        new PeerClient("concord", LinkCompression.OFF, null, Traces.none(), Duration.ofHours(1))) {
            Member leader = new Member("m1", "127.0.0.1", silent.getLocalPort());
            assertThat(forwarding.append(leader, new Member("m2", "127.0.0.1", 1), LogEntry.registration(0)))
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableThat()
                    .withMessageContaining("within 2000 ms");
        }
    }

    private static Request.Forward put(int bytes) {
        Mutation put = new Mutation.Put(Bytes.wrap(new byte[bytes]), Expiry.BY_RULE);
        Command write = new Command.Write(1, Bytes.wrap(new byte[1]), Condition.ANY, put);
        return new Request.Forward(new LogEntry(0, ClientId.of(1), 1, 0, List.of(write)));
    }

    private static boolean isRefused(CompletableFuture<AppendResult> relayed) {
        Throwable failure = relayed.handle((logged, thrown) -> thrown).getNow(null);
        return failure instanceof GroupCommit.NotAppendedException
                && failure.getMessage().contains("too many writes");
    }

    @Test
    void theBytesOfRelayedEntriesAreBounded() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                PeerClient forwarding =
                        new PeerClient("concord", LinkCompression.OFF, null, Traces.none(), Duration.ofHours(1))) {
            Member leader = new Member("m1", "127.0.0.1", silent.getLocalPort());
            Member self = new Member("m2", "127.0.0.1", 1);
            Request.Forward large = put(3 << 20);
            FutureTask<Long> reading = new FutureTask<>(() -> {
                try (Socket connection = silent.accept()) {
                    return connection.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
            });
            new Thread(reading).start();

            CompletableFuture<AppendResult> first = forwarding.relay(leader, self, large);
            assertThat(isRefused(forwarding.relay(leader, self, large))).isTrue();
            assertThat(isRefused(forwarding.relay(leader, self, put(100)))).isFalse();
            assertThat(isRefused(forwarding.append(leader, self, large.entry())))
                    .as("the member's own entry")
                    .isFalse();

            forwarding.channels().close();
            await().until(first::isDone);
            assertThat(isRefused(forwarding.relay(leader, self, large))).isFalse();
        }
    }
}
