package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.replication.FollowerTracker.Successor;
import java.util.List;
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
}
