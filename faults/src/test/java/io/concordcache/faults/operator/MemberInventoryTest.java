package io.concordcache.faults.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When the harness accepts that a cluster of three needs {@code recover}. */
class MemberInventoryTest {
    private static boolean mayHaveLostQuorum(Topology topology, String steps) {
        MemberInventory inventory = new MemberInventory(topology);
        apply(inventory, "start a, start b, start c");
        inventory.checkpoint(Set.of("a", "b", "c"), Set.of("a", "b", "c"));
        apply(inventory, steps);
        return inventory.mayHaveLostQuorum();
    }

    private static void apply(MemberInventory inventory, String steps) {
        for (String step : steps.split(", ")) {
            String[] words = step.split(" ");
            Member member = new Member(words[1], "127.0.0.1", words[1].charAt(0));
            inventory.apply(new MemberStep(MemberStep.Verb.valueOf(words[0].toUpperCase(Locale.ROOT)), member));
        }
    }

    @Test
    void anyQuorumOfDisksMustSuffice() {
        assertThat(mayHaveLostQuorum(Topology.VOTERS_DISK, "stop c, stop b, stop a, wipe a, start a, start b, start c"))
                .isFalse();
        assertThat(mayHaveLostQuorum(Topology.VOTERS_DISK, "stop c, stop b")).isTrue();
        assertThat(mayHaveLostQuorum(Topology.FIXED_DISK, "kill a, wipe a, start a, kill b"))
                .isTrue();
    }

    @Test
    void anElasticMemoryClusterMustShrinkOnGracefulShutdown() {
        assertThat(mayHaveLostQuorum(Topology.VOTERS_MEMORY, "stop a, stop b")).isFalse();
        assertThat(mayHaveLostQuorum(Topology.VOTERS_MEMORY, "stop a, kill b")).isTrue();
        assertThat(mayHaveLostQuorum(Topology.FIXED_MEMORY, "stop a, stop b")).isTrue();
    }
}
