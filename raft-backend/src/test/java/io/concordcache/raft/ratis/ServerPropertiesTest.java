package io.concordcache.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

class ServerPropertiesTest {
    private static final List<Member> MEMBERS = List.of(new Member("m1", "127.0.0.1", 1));

    private final RaftProperties properties = ServerProperties.of(
            MemberSettings.member(
                    Durability.DISK, Path.of("unused"), new ClusterSettings(MEMBERS.get(0), MEMBERS, false)),
            Path.of("unused"));

    /** A leader receives nothing from a follower while a chunk is in flight, and steps down if that takes too long. */
    @Test
    void aSnapshotChunkCrossesASlowNetworkBeforeTheLeaderStepsDown() {
        long bytes = RaftServerConfigKeys.Log.Appender.snapshotChunkSizeMax(properties)
                .getSize();
        long patience = RaftServerConfigKeys.Rpc.timeoutMax(properties).toLong(TimeUnit.MILLISECONDS);
        long bytesInAMilli = 10_000_000 / 8 / 1_000; // 10 Mbit/s
        assertThat(bytes / bytesInAMilli).isLessThan(patience);
    }

    /** Ratis uses the step-down wait time as its JVM pause threshold: {@code RaftServerProxy.handleJvmPause}. */
    @Test
    void aLeaderSurvivesAPauseThatItsFollowersTolerate() {
        ElectionTimeout longest = new ElectionTimeout(null, MemberSettings.DEFAULT_OPERATION_TIMEOUT, () -> 1L << 40);
        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(properties))
                .isGreaterThanOrEqualTo(longest.maxRpcTimeout());
    }
}
