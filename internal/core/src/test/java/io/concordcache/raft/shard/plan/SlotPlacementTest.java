package io.concordcache.raft.shard.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlotPlacementTest {
    /** Shard ids are topology versions, and each addition takes two of those. */
    private static Topology topologyOf(int shards) {
        return Topology.INITIAL.next(IntStream.range(0, shards)
                .mapToObj(i -> new Topology.Shard(2L * i, "s" + i, List.of(), Topology.State.ACTIVE))
                .toList());
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "a, 5427", "user:1, 1173", "user:2, 15167", "größe, 2841"})
    void theSlotOfAKeyNeverChanges(String key, int slot) {
        assertThat(SlotSet.slotOf(Bytes.wrap(key.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(slot);
    }

    @ParameterizedTest
    @CsvSource({"0, 4103, 0, 1, 5", "2, 4084, 6, 14, 15", "4, 4075, 2, 3, 9", "6, 4122, 4, 7, 11"})
    void thePlacementNeverChanges(long shard, int size, int first, int second, int third) {
        int[] share = new SlotPlacement(topologyOf(4)).shareOf(shard).toArray();

        assertThat(share).hasSize(size).startsWith(first, second, third);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void theSharesCoverAllSlotsAndAreBalancedWithinTenPercent(int shards) {
        Topology topology = topologyOf(shards);
        SlotPlacement placement = new SlotPlacement(topology);
        List<SlotSet> shares = topology.shards().stream()
                .map(shard -> placement.shareOf(shard.id()))
                .toList();

        assertThat(shares.stream().reduce(SlotSet.NONE, SlotSet::union)).isEqualTo(SlotSet.ALL);
        assertThat(shares.stream().mapToInt(SlotSet::size).sum()).isEqualTo(SlotSet.SLOTS);
        assertThat(shares)
                .allSatisfy(share -> assertThat(share.size() * shards / (double) SlotSet.SLOTS)
                        .isBetween(0.9, 1.1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s1", "s2", "s4"})
    void onlyTheShareOfTheAddedOrRemovedShardMoves(String name) {
        Topology topology = topologyOf(5);
        SlotPlacement with = new SlotPlacement(topology);
        SlotPlacement without = new SlotPlacement(topology.next(topology.shards().stream()
                .map(shard -> shard.name().equals(name) ? shard.in(Topology.State.LEAVING) : shard)
                .toList()));
        SlotSet moving = with.shareOf(topology.shard(name).id());

        assertThat(without.shareOf(topology.shard(name).id())).isEqualTo(SlotSet.NONE);
        assertThat(topology.shards())
                .filteredOn(shard -> !shard.name().equals(name))
                .allSatisfy(shard ->
                        assertThat(without.shareOf(shard.id()).minus(moving)).isEqualTo(with.shareOf(shard.id())));
    }
}
