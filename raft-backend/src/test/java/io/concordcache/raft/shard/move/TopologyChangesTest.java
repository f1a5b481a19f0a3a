package io.concordcache.raft.shard.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopologyChangesTest {
    private static final List<String> SERVERS = List.of("a1:7000", "a2:7000");
    private static final List<String> OTHER_SERVERS = List.of("b1:7000");
    private static final Topology JOINING = TopologyChanges.add(Topology.INITIAL, "a", SERVERS);
    private static final Topology SETTLED = settled(JOINING);
    private static final Topology LEAVING = TopologyChanges.remove(SETTLED, "a");

    private static Topology settled(Topology topology) {
        return topology.next(topology.shards().stream()
                .filter(Topology.Shard::isStaying)
                .map(shard -> shard.in(Topology.State.ACTIVE))
                .toList());
    }

    private static void assertRefused(ThrowableAssert.ThrowingCallable change, String message) {
        assertThatThrownBy(change).isInstanceOf(RequestRejectedException.class).hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-a", "a b", "a/b", "a123456789a123456789a123456789a123456789a123456789a123456789a123"})
    void refusesAnInvalidName(String name) {
        assertRefused(() -> TopologyChanges.add(Topology.INITIAL, name, SERVERS), "a shard's name has 1 to 63");
    }

    @Test
    void refusesANameThatIsInUse() {
        assertRefused(() -> TopologyChanges.add(SETTLED, "a", OTHER_SERVERS), "already a shard 'a' with other servers");
        assertRefused(() -> TopologyChanges.add(SETTLED, "home", OTHER_SERVERS), "already a shard 'home'");
    }

    @Test
    void refusesTheServersOfAnotherShard() {
        assertRefused(() -> TopologyChanges.add(SETTLED, "b", List.of("a2:7000")), "are already the shard 'a'");
    }

    @Test
    void refusesToRemoveTheHomeShardOrAnUnknownOne() {
        assertRefused(() -> TopologyChanges.remove(Topology.INITIAL, "home"), "is the last one");
        assertRefused(() -> TopologyChanges.remove(SETTLED, "home"), "holds the ordinary caches");
        assertRefused(() -> TopologyChanges.abandon(SETTLED, "home"), "cannot be removed");
        assertRefused(() -> TopologyChanges.remove(SETTLED, "b"), "there is no shard 'b'; the shards are [home, a]");
    }

    @Test
    void refusesASecondChangeWhileOneIsInProgress() {
        assertRefused(() -> TopologyChanges.add(JOINING, "b", OTHER_SERVERS), "the shard 'a' is being added");
        assertRefused(() -> TopologyChanges.add(LEAVING, "b", OTHER_SERVERS), "the shard 'a' is being removed");
        assertRefused(() -> TopologyChanges.remove(TopologyChanges.repair(SETTLED), "a"), "a repair is running");
    }

    @Test
    void aShardCanBeAbandonedDuringAnotherChange() {
        Topology abandoned = TopologyChanges.abandon(TopologyChanges.add(SETTLED, "b", OTHER_SERVERS), "a");

        assertThat(abandoned.shard("a").state()).isEqualTo(Topology.State.LOST);
        assertThat(abandoned.repair()).isTrue();
    }

    @Test
    void theOppositeRequestCancelsAChange() {
        assertThat(TopologyChanges.remove(JOINING, "a").shard("a").state()).isEqualTo(Topology.State.LEAVING);
        assertThat(TopologyChanges.add(LEAVING, "a", SERVERS).shard("a")).isEqualTo(JOINING.shard("a"));
    }

    @Test
    void aRepeatedRequestChangesNothing() {
        List<UnaryOperator<Topology>> requests = List.of(
                now -> TopologyChanges.add(now, "b", OTHER_SERVERS),
                now -> TopologyChanges.remove(now, "a"),
                now -> TopologyChanges.abandon(now, "a"),
                now -> TopologyChanges.allowClockSkew(now, true),
                TopologyChanges::repair);

        assertThat(requests).allSatisfy(request -> {
            Topology once = request.apply(SETTLED);
            assertThat(once.version()).isEqualTo(SETTLED.version() + 1);
            assertThat(request.apply(once)).isEqualTo(once);
        });
    }

    @Test
    void anIdIsNeverReused() {
        Topology again = TopologyChanges.add(settled(LEAVING), "a", SERVERS);

        assertThat(again.shard("a").id()).isGreaterThan(JOINING.shard("a").id());
    }
}
