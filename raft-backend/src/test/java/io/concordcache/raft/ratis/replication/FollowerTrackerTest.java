package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.replication.FollowerTracker.Successor;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;

class FollowerTrackerTest {
    @Test
    void prefersTheNewestFollowerAsSuccessor() {
        assertThat(FollowerTracker.successors(List.of(new Successor("old", 1000), new Successor("new", 990))))
                .containsExactly("new", "old");
    }

    @Test
    void ranksALaggingFollowerLast() {
        assertThat(FollowerTracker.successors(List.of(new Successor("old", 1000), new Successor("new", 500))))
                .containsExactly("old", "new");
    }

    /** Ratis registers the appenders of a new leader one at a time. */
    @Test
    void aFollowerWithoutAnAppenderIsSilentOnlySinceTheLeadershipBegan() {
        long began = System.nanoTime();
        FollowerTracker followers = new FollowerTracker();
        DivisionInfo info = stub(DivisionInfo.class, Map.of("getCurrentTerm", 2L));
        followers.add(
                stub(RaftServer.Division.class, Map.of("getInfo", info)),
                stub(LeaderState.class, Map.of()),
                stub(LogAppender.class, Map.of("getFollowerId", RaftPeerId.valueOf("m2"))));

        assertThat(followers.silentMillis("m3"))
                .isLessThanOrEqualTo(ElectionTimeout.BASE_MILLIS
                        + ElectionTimeout.JITTER_MILLIS
                        + Duration.ofNanos(System.nanoTime() - began).toMillis());
    }

    /** A leader can step down while it decides which voters to replace. */
    @Test
    void aMemberThatDoesNotLeadReportsNoSilence() {
        assertThat(new FollowerTracker().silentMillis("m2")).isZero();
    }

    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.get(method.getName())));
    }
}
