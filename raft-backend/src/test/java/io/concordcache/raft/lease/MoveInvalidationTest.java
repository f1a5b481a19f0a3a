package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.near.LeasedNearCache;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No lease serves a slot after its release, and all go on serving the other slots. */
class MoveInvalidationTest {
    private static final long PARTITION = -7;
    private static final long MOVE = 3;
    private static final long LEASE = 3_000;
    private static final Bytes MOVING = Bytes.wrap(new byte[] {1});
    private static final Bytes MOVING_ABSENT = Bytes.wrap(new byte[] {2});
    private static final Bytes STAYING = Bytes.wrap(new byte[] {3});
    private static final List<Bytes> KEYS = List.of(MOVING, MOVING_ABSENT, STAYING);
    private static final SlotSet SLOTS = SlotSet.ofKeys(List.of(MOVING, MOVING_ABSENT));
    private static final ShardCommand RELEASE = new ShardCommand.Release(MOVE, PARTITION, MOVE);

    private final ReadLeases member = new ReadLeases("m", 1);
    private final SubLeases grantor = new SubLeases(now -> Long.MAX_VALUE, 0, LEASE, 100, 0);
    private final LeasedNearCache client = new LeasedNearCache(LEASE);
    private final LeasedNearCache.CacheView<String> view = client.open(PARTITION, new ConcurrentHashMap<>());
    private long index = 1;
    private long now;

    @BeforeEach
    void cacheAllKeys() {
        member.applied(index, List.of(member.request(1, now)), now);
        member.advanceStable(index);
        renew();
        for (Bytes key : KEYS) {
            assertThat(register(key, index)).isTrue();
            view.loaded(view.begin(key), key.equals(MOVING_ABSENT) ? null : "value");
        }
    }

    private void renew() {
        client.granted(client.nextLeaseRequest(now), grantor.renew("c", client.leaseNumber(), now), now);
    }

    private boolean register(Bytes key, long applied) {
        return grantor.tryRegister(client.leaseNumber(), new Slot(PARTITION, key), applied, Expiry.NEVER, now);
    }

    private void append(ShardCommand step) {
        List<Command> commands = List.of(new Command.Sharding(step));
        member.appending(++index, commands);
        member.applying(index, commands, false);
        grantor.appending(index, 0, commands, now).forEach(client::drop);
    }

    private void freeze(long move, SlotSet candidates) {
        append(new ShardCommand.Freeze(move, PARTITION, 1, candidates, 1, 1));
    }

    private void assertServed(Bytes... keys) {
        assertThat(KEYS).filteredOn(key -> view.get(key, now) != null).containsExactly(keys);
        assertThat(KEYS).filteredOn(key -> member.mayRead(PARTITION, key, now)).containsExactly(keys);
        assertThat(KEYS)
                .filteredOn(key -> member.isSettled(PARTITION, key, true))
                .containsExactly(keys);
    }

    @Test
    void aReleaseInvalidatesItsSlotsAndWaitsForTheClient() {
        freeze(MOVE, SLOTS);
        append(RELEASE);
        assertServed(STAYING);
        assertThat(grantor.confirmed(now)).isEqualTo(index - 1);
        assertThat(register(MOVING, index - 1))
                .as("a read that overlaps the release")
                .isFalse();
    }

    /** The canary: invalidating only the slots that have entries leaves a stale miss. */
    @Test
    void aSlotThatIsLeftOutIsStillServed() {
        freeze(MOVE, SlotSet.ofKeys(List.of(MOVING)));
        append(RELEASE);
        assertServed(MOVING_ABSENT, STAYING);
    }

    @Test
    void theReleaseOfAnUnknownMoveInvalidatesThePartition() {
        freeze(MOVE - 1, SlotSet.NONE);
        append(RELEASE);
        assertServed();
    }

    @Test
    void candidatesThatWereNotFrozenStayCached() {
        freeze(MOVE, SlotSet.ALL);
        grantor.releasing(PARTITION, new Partition.Outgoing(MOVE, 1, SLOTS, 1, 0));
        append(RELEASE);
        assertThat(KEYS).filteredOn(key -> view.get(key, now) != null).containsExactly(STAYING);
    }

    @Test
    void aResumedLeaseLearnsOfTheRelease() {
        now += 2 * LEASE;
        freeze(MOVE, SLOTS);
        append(RELEASE);
        renew();
        assertServed(STAYING);
    }

    @Test
    void aMissFromBeforeAnActivationIsNotRevalidated() {
        append(new ShardCommand.Import(MOVE, PARTITION, 1, SLOTS, 0, new SlotChunk(List.of(), List.of())));
        append(new ShardCommand.Activate(MOVE, PARTITION, MOVE, 0));
        assertServed(STAYING);
        assertThat(register(MOVING_ABSENT, index - 1)).isFalse();
    }
}
