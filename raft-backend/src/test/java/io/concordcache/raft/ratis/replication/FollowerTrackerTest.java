package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.replication.FollowerTracker.Heir;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerTrackerTest {
    @Test
    void whoCameLastLeadsOnSinceItIsReplacedLast() {
        assertThat(FollowerTracker.heirs(List.of(new Heir("old", 1000), new Heir("new", 990))))
                .containsExactly("new", "old");
    }

    @Test
    void whoLacksMuchOfTheLogDoesNotLeadOn() {
        assertThat(FollowerTracker.heirs(List.of(new Heir("old", 1000), new Heir("new", 500))))
                .containsExactly("old", "new");
    }
}
