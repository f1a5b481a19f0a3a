package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.ReplicationProxy.Fate;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Followers learn each commit index from one message, over links with a round trip of 40 ms. */
@Timeout(120)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommitNotifierIT {
    private static final int WRITES = 10;

    private final List<ReplicationProxy> proxies = new ArrayList<>();
    private LocalCluster cluster;
    private long cache;

    @BeforeAll
    void start() throws IOException {
        List<Member> ports = LocalCluster.freeMembers("m1", "m2", "m3", "l1", "l2", "l3");
        for (int i = 0; i < 3; i++) {
            proxies.add(new ReplicationProxy(ports.get(i), ports.get(i + 3), Duration.ofMillis(40)));
        }
        cluster = LocalCluster.start(ports.subList(0, 3), settings -> TcpProxy.behindProxy(settings, ports));
        cache = TextCache.create(cluster.store("m1"));
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
        for (ReplicationProxy proxy : proxies) {
            proxy.close();
        }
    }

    /** An eventual read sends nothing, so a follower has the value only after the leader has told it of the commit. */
    private void writeAndAwaitFollowers(MemberStore leader, String value) {
        TextCache.put(leader, cache, "k", value);
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> cluster.stores().stream()
                        .allMatch(store -> TextCache.get(store, cache, "k", ReadLevel.EVENTUAL)
                                .equals(value)));
    }

    @Test
    void aLogEntryTakesAtMostThirtyMessages() {
        MemberStore leader = cluster.store(cluster.leader());
        AtomicInteger requests = new AtomicInteger();
        proxies.forEach(proxy -> proxy.observe(request -> {
            requests.incrementAndGet();
            return Fate.DELIVERED;
        }));

        for (int i = 0; i < WRITES; i++) {
            writeAndAwaitFollowers(leader, "v" + i);
        }

        assertThat(2.0 * requests.get() / WRITES)
                .as("requests and replies for each entry")
                .isBetween(4.0, 30.0);
    }

    @ParameterizedTest
    @EnumSource(names = {"DISCARDED", "LOST_WITH_ITS_CONNECTION"})
    void aLostCommitIndexIsSentAgain(Fate loss) {
        MemberStore leader = cluster.store(cluster.leader());
        AtomicInteger lost = new AtomicInteger();
        for (ReplicationProxy proxy : proxies) {
            AtomicLong written = new AtomicLong(Long.MAX_VALUE);
            proxy.observe(request -> {
                if (request.getEntriesCount() > 0) {
                    written.compareAndSet(Long.MAX_VALUE, request.getEntries(0).getIndex());
                } else if (request.getLeaderCommit() >= written.get()) {
                    proxy.observe(later -> Fate.DELIVERED);
                    lost.incrementAndGet();
                    return loss;
                }
                return Fate.DELIVERED;
            });
        }

        writeAndAwaitFollowers(leader, loss.name());

        assertThat(lost).hasPositiveValue();
    }
}
