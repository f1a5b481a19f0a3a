package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.ratis.replication.ReplicationPriority.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReplicationPriorityTest {
    private static Progress at(long matching, long answeredNanos) {
        return new Progress(matching, false, Timestamp.valueOf(answeredNanos));
    }

    @Test
    void theSlowerOfTwoFollowersIsSpare() {
        assertThat(ReplicationPriority.ofVoter(at(9, 2), 0, List.of(at(9, 1)))).isEqualTo(ReplicationPriority.SPARE);
        assertThat(ReplicationPriority.ofVoter(at(9, 1), 0, List.of(at(9, 2)))).isEqualTo(ReplicationPriority.AT_ONCE);
    }

    @Test
    void aSpareFollowerTakesOverFromAStalledOne() {
        assertThat(ReplicationPriority.ofVoter(at(10, 2), 0, List.of(at(9, 1)))).isEqualTo(ReplicationPriority.AT_ONCE);
    }

    @Test
    void anAwaitedFollowerIsPreferredForTheQuorum() {
        Progress awaited = new Progress(9, true, Timestamp.valueOf(2));
        assertThat(ReplicationPriority.ofVoter(at(9, 1), 0, List.of(awaited))).isEqualTo(ReplicationPriority.SPARE);
    }

    @Test
    void infrequentEntriesAreSentImmediately() {
        assertThat(ReplicationPriority.ofVoter(at(9, 2), 10, List.of(at(9, 1)))).isEqualTo(ReplicationPriority.AT_ONCE);
    }

    @Test
    @Tag("sampled")
    void aMajorityAlwaysGetsEntriesAtOnce() {
        for (long seed = Seeds.of(0); seed < Seeds.of(5_000); seed++) {
            Random random = new Random(seed);
            int voters = 2 + Math.floorMod(seed, 6);
            List<Progress> followers = Stream.generate(() -> new Progress(
                            random.nextInt(3), random.nextInt(4) == 0, Timestamp.valueOf(random.nextInt(4))))
                    .limit(voters - 1)
                    .toList();
            int atOnce = 1;
            for (int i = 0; i < followers.size(); i++) {
                List<Progress> others = new ArrayList<>(followers);
                Progress one = others.remove(i);
                atOnce += one.isAwaited() || ReplicationPriority.ofVoter(one, 0, others) == ReplicationPriority.AT_ONCE
                        ? 1
                        : 0;
            }
            assertThat(atOnce).as("seed %d", seed).isGreaterThan(voters / 2);
        }
    }
}
