package io.concordcache.raft.evict;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.shard.ShardRegistry;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader that logs the policy's victims keeps its caches within their bounds. */
@Tag("slow")
class EvictionPlannerTest {
    private final CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
    private final Set<String> causes = new LinkedHashSet<>();
    private EvictionPlanner evictions =
            new EvictionPlanner(() -> {}, (of, bound, entries) -> causes.add(of.name() + " " + bound));
    private final ClientId client = ClientId.of(
            machine.apply(LogEntry.registration(1_000)).outcomes().get(0).get(0).afterVersion());
    private long sequence;

    private Applied log(Command... commands) {
        sequence++;
        return machine.apply(new LogEntry(1_000, client, sequence, sequence - 1, List.of(commands)));
    }

    private Applied apply(Command... commands) {
        Applied applied = log(commands);
        write(evictions.applied(applied.changes(), machine.state()));
        return applied;
    }

    private void write(List<Command.Write> victims) {
        if (!victims.isEmpty()) {
            apply(victims.toArray(new Command[0]));
        }
    }

    private long create(String name, long maxEntries, long maxBytes) {
        CacheDefinition definition =
                new CacheDefinition(name, ExpiryRule.ETERNAL, maxEntries, maxBytes, new TreeMap<>());
        return apply(new ControlCommand.CreateCache(definition))
                .outcomes()
                .get(0)
                .get(0)
                .afterVersion();
    }

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array());
    }

    private static Command.Write putting(long cache, Bytes key, int size) {
        return new Command.Write(
                cache, key, Condition.ANY, new Mutation.Put(Bytes.wrap(new byte[size]), Expiry.ETERNAL));
    }

    private void put(long cache, int number, int size) {
        apply(putting(cache, key(number), size));
    }

    private void fill(long cache, int count, int size) {
        for (int i = 0; i < count; i++) {
            put(cache, i, size);
        }
    }

    private long bytes(long cache) {
        long sum = 0;
        for (Bytes each : machine.state().keys(cache)) {
            sum += each.length() + machine.state().get(cache, each).value().length();
        }
        return sum;
    }

    @Test
    void entriesAreBounded() {
        long cache = create("c", 50, CacheDefinition.UNBOUNDED);
        fill(cache, 1000, 10);
        assertThat(machine.state().size(cache)).isBetween(40, 50);
    }

    /** Evictions and user writes reach the log separately, in any order. */
    @Test
    void anEvictionSparesAConcurrentlyUpdatedEntry() {
        long cache = create("c", 1, CacheDefinition.UNBOUNDED);
        put(cache, 1, 10);
        Applied full = log(putting(cache, key(2), 10));
        List<Command.Write> victims = evictions.applied(full.changes(), machine.state());
        assertThat(victims).hasSize(1);
        Bytes key = victims.get(0).key();
        log(putting(cache, key, 20));
        log(victims.get(0));
        assertThat(Objects.requireNonNull(machine.state().get(cache, key))
                        .value()
                        .length())
                .isEqualTo(20);
    }

    @Test
    void bytesAreBounded() {
        long cache = create("c", CacheDefinition.UNBOUNDED, 10_000);
        fill(cache, 1000, 96);
        assertThat(bytes(cache)).isBetween(7_000L, 10_000L);
    }

    @Test
    void bothBoundsHold() {
        long small = create("small", 50, 10_000);
        fill(small, 1000, 10);
        assertThat(machine.state().size(small)).isBetween(40, 50);
        long large = create("large", 50, 10_000);
        fill(large, 1000, 996);
        assertThat(bytes(large)).isBetween(5_000L, 10_000L);
    }

    private void bound(long cache, long maxEntries, long maxBytes) {
        CacheInfo now = Objects.requireNonNull(machine.state().cache(cache));
        CacheDefinition next = new CacheDefinition("c", ExpiryRule.ETERNAL, maxEntries, maxBytes, new TreeMap<>());
        apply(new ControlCommand.CreateCache(Amendment.next(now, next, next, "a test")));
    }

    @Test
    void newBoundsApplyImmediately() {
        long cache = create("c", 50, CacheDefinition.UNBOUNDED);
        fill(cache, 1000, 10);
        bound(cache, 500, CacheDefinition.UNBOUNDED);
        fill(cache, 1000, 10);
        assertThat(machine.state().size(cache)).isBetween(400, 500);
        bound(cache, 20, CacheDefinition.UNBOUNDED);
        assertThat(machine.state().size(cache)).isBetween(10, 20);
        bound(cache, CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED);
        fill(cache, 1000, 96);
        assertThat(machine.state().size(cache)).isEqualTo(1000);
        bound(cache, CacheDefinition.UNBOUNDED, 10_000);
        assertThat(bytes(cache)).isBetween(7_000L, 10_000L);
        bound(cache, 1000, 20_000);
        fill(cache, 1000, 96);
        assertThat(bytes(cache)).isBetween(15_000L, 20_000L);
    }

    @Test
    void anUnboundedCacheEvictsNothing() {
        long cache = create("c", CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED);
        fill(cache, 1000, 10);
        assertThat(machine.state().size(cache)).isEqualTo(1000);
    }

    @Test
    void hotEntriesSurviveAScan() {
        long cache = create("c", 100, CacheDefinition.UNBOUNDED);
        fill(cache, 50, 10);
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 50; i++) {
                evictions.recordRead(cache, key(i), machine::state);
            }
        }
        for (int i = 1000; i < 3000; i++) {
            put(cache, i, 10);
        }
        int survivors = 0;
        for (int i = 0; i < 50; i++) {
            survivors += machine.state().get(cache, key(i)) == null ? 0 : 1;
        }
        assertThat(survivors).isGreaterThan(40);
    }

    @Test
    void aNewLeaderRebuildsThePolicyFromTheState() {
        long cache = create("c", 50, CacheDefinition.UNBOUNDED);
        fill(cache, 50, 10);
        evictions = new EvictionPlanner(() -> {}, (definition, bound, entries) -> {});
        write(evictions.onLeadershipGained(machine.state()));
        for (int i = 100; i < 200; i++) {
            put(cache, i, 10);
        }
        assertThat(machine.state().size(cache)).isBetween(40, 50);
    }

    @Test
    void clearResetsThePolicy() {
        long cache = create("c", 50, CacheDefinition.UNBOUNDED);
        fill(cache, 50, 10);
        apply(new Command.Clear(cache));
        fill(cache, 50, 10);
        assertThat(machine.state().size(cache)).isEqualTo(50);
        apply(new ControlCommand.DestroyCache(cache));
        long again = create("c", 50, CacheDefinition.UNBOUNDED);
        fill(again, 60, 10);
        assertThat(machine.state().size(again)).isBetween(40, 50);
    }

    private void relearnReads(EvictionPlanner from) {
        from.drainReads(Integer.MAX_VALUE, machine.state()).forEach(evictions::applyReads);
    }

    /**
     * Returns the hit ratio in percent when members read through in turn; followers report their reads at this interval
     * of requests.
     */
    private double hitRatio(int[] requests, int maxEntries, List<EvictionPlanner> members, int tellAfter) {
        long cache = create("c" + machine.state().caches().size(), maxEntries, 64 << 20);
        int hits = 0;
        for (int i = 0; i < requests.length; i++) {
            EvictionPlanner member = members.get(i % members.size());
            if (machine.state().get(cache, key(requests[i])) != null) {
                hits++;
                member.recordRead(cache, key(requests[i]), machine::state);
            } else {
                put(cache, requests[i], 100);
            }
            if (i % tellAfter == tellAfter - 1) {
                members.stream().filter(each -> each != evictions).forEach(this::relearnReads);
            }
        }
        return 100.0 * hits / requests.length;
    }

    /** Within a point of Caffeine whichever member reads, and far from it if reads were not reported to the leader. */
    @Test
    void theHitRatioMatchesCaffeine() {
        int[] requests = ZipfWorkload.zipf(10_000, 100_000);
        EvictionPlanner second = new EvictionPlanner(() -> {}, (definition, bound, entries) -> {});
        EvictionPlanner third = new EvictionPlanner(() -> {}, (definition, bound, entries) -> {});
        double caffeine = ZipfWorkload.caffeine(requests, 500);
        assertThat(hitRatio(requests, 500, List.of(evictions), 1)).isBetween(caffeine - 1, caffeine + 1);
        assertThat(hitRatio(requests, 500, List.of(evictions, second, third), 500))
                .isBetween(caffeine - 1, caffeine + 1);
        assertThat(hitRatio(requests, 500, List.of(second, third), 500)).isBetween(caffeine - 1, caffeine + 1);
        assertThat(hitRatio(requests, 500, List.of(second, third), Integer.MAX_VALUE))
                .isLessThan(caffeine - 2);
    }

    @Test
    void readsAreDrainedOnceAndOnlyForBoundedCaches() {
        long bounded = create("bounded", 50, CacheDefinition.UNBOUNDED);
        long unbounded = create("unbounded", CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED);
        evictions.recordRead(bounded, key(1), machine::state);
        evictions.recordRead(unbounded, key(2), machine::state);
        assertThat(evictions.drainReads(1000, machine.state())).isEqualTo(Map.of(bounded, List.of(key(1))));
        assertThat(evictions.drainReads(1000, machine.state())).isEmpty();
        evictions.recordRead(bounded, key(1), machine::state);
        apply(new ControlCommand.DestroyCache(bounded));
        assertThat(evictions.drainReads(1000, machine.state())).isEmpty();
    }

    /** A member that replays its log after a restart has a state without the cache for a while. */
    @Test
    void aRecorderOutlivesAStateWithoutItsCache() {
        long cache = create("bounded", 50, CacheDefinition.UNBOUNDED);
        EvictionPlanner.ReadRecorder recorder = evictions.recorder(cache);
        recorder.record(key(1), machine::state);
        assertThat(evictions.drainReads(1000, new CacheMachine(CommandCodec::decodeCommand).state()))
                .isEmpty();

        recorder.record(key(2), machine::state);
        evictions.recordRead(cache, key(3), machine::state);
        recorder.record(key(4), machine::state);
        assertThat(evictions.drainReads(1000, machine.state()))
                .isEqualTo(Map.of(cache, List.of(key(2), key(3), key(4))));
    }

    /** When the byte limit is reached later, the hot entries stay. */
    @Test
    void largeEntriesEvictTheLeastUsefulOnes() {
        long cache = create("c", 1000, 100_000);
        fill(cache, 500, 10);
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 100; i++) {
                evictions.recordRead(cache, key(i), machine::state);
            }
            put(cache, 0, 10);
        }
        for (int i = 1000; i < 1400; i++) {
            put(cache, i, 996);
        }
        assertThat(bytes(cache)).isBetween(70_000L, 100_000L);
        assertThat(machine.state().get(cache, key(7))).isNotNull();
        assertThat(machine.state().get(cache, key(400))).isNull();
    }

    @Test
    void aReelectedLeaderForgetsRemovedEntries() {
        long cache = create("c", 50, CacheDefinition.UNBOUNDED);
        fill(cache, 50, 10);
        EvictionPlanner former = evictions;
        former.onLeadershipLost();
        evictions = new EvictionPlanner(() -> {}, (definition, bound, entries) -> {});
        write(evictions.onLeadershipGained(machine.state()));
        apply(new Command.Clear(cache));
        evictions = former;
        write(evictions.onLeadershipGained(machine.state()));
        fill(cache, 50, 10);
        assertThat(machine.state().size(cache)).isEqualTo(50);
    }

    private void reclaimTo(long heapBytes) {
        write(evictions.reclaim(machine.state().footprint().evictableBytes() - heapBytes, machine.state()));
    }

    @Test
    void theBudgetEvictsFromTheLeastRecentlyUsedBoundedCache() {
        long unbounded = create("unbounded", CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED);
        long large = create("large", 10_000, CacheDefinition.UNBOUNDED);
        long idle = create("idle", CacheDefinition.UNBOUNDED, 1 << 30);
        fill(unbounded, 100, 1000);
        fill(large, 600, 1000);
        fill(idle, 300, 1000);
        for (int i = 0; i < 600; i++) {
            evictions.recordRead(large, key(i), machine::state);
        }

        reclaimTo(machine.state().footprint().evictableBytes() * 7 / 9);
        assertThat(machine.state().size(large)).isEqualTo(600);
        assertThat(machine.state().size(idle)).isBetween(90, 100);
        assertThat(causes).containsExactly("idle MEMORY");

        reclaimTo(0);
        assertThat(machine.state().footprint().evictableBytes()).isZero();
        assertThat(machine.state().size(unbounded)).isEqualTo(100);
    }

    @Test
    void underTheBudgetACacheKeepsItsHotKeysThroughAScanAndFollowsNewOnes() {
        for (long maxEntries : List.of(1_000_000L, CacheDefinition.UNBOUNDED)) {
            long cache = create("c" + maxEntries, maxEntries, 1 << 30);
            int scanned = 100_000;
            for (int firstHot : List.of(0, 1_000)) {
                int hits = 0;
                for (int i = 0; i < 10_000; i++) {
                    int hot = firstHot + i % 300;
                    if (machine.state().get(cache, key(hot)) == null) {
                        put(cache, hot, 100);
                    } else {
                        evictions.recordRead(cache, key(hot), machine::state);
                        hits += i < 7_000 ? 0 : 1;
                    }
                    put(cache, scanned++, 100);
                    put(cache, scanned++, 100);
                    if (i % 5 == 0) {
                        reclaimTo(200_000); // about 550 entries; LRU would keep no hot key
                    }
                }
                assertThat(hits)
                        .as("of the last 3,000 reads from key %d", firstHot)
                        .isGreaterThan(2_700);
            }
            apply(new ControlCommand.DestroyCache(cache));
        }
    }

    @Test
    void aCacheGrowsBackToItsBoundWhenThePressureEnds() {
        long cache = create("c", 6_000, CacheDefinition.UNBOUNDED);
        fill(cache, 6_000, 10);
        long full = machine.state().footprint().totalBytes();
        reclaimTo(30_000);
        apply(new ControlCommand.Tick()); // the session forgets the outcomes of the evictions
        assertThat(machine.state().footprint().totalBytes()
                        - machine.state().footprint().historyBytes())
                .as("with its hash tables")
                .isLessThan(full / 15);

        evictions.restoreCapacities();
        fill(cache, 6_000, 10);
        assertThat(machine.state().size(cache)).isEqualTo(6_000);
        assertThat(causes).containsExactly("c MEMORY");
        put(cache, 6_000, 10);
        assertThat(machine.state().size(cache)).isEqualTo(6_000);
        assertThat(causes).containsExactly("c MEMORY", "c MAX_ENTRIES");
    }

    @Test
    void aShrunkCacheThatIsUsedAgainGrowsAtTheExpenseOfAnIdleOne() {
        long first = create("first", 10_000, CacheDefinition.UNBOUNDED);
        long second = create("second", 10_000, CacheDefinition.UNBOUNDED);
        fill(first, 1_000, 1000);
        fill(second, 1_000, 1000);
        long budget = machine.state().footprint().evictableBytes() * 6 / 10;
        reclaimTo(budget);
        assertThat(machine.state().size(first)).isBetween(190, 200);

        for (int i = 0; i < 10_000; i++) {
            if (machine.state().get(first, key(i % 1_000)) == null) {
                put(first, i % 1_000, 1000);
            } else {
                evictions.recordRead(first, key(i % 1_000), machine::state);
            }
            reclaimTo(budget);
        }
        assertThat(machine.state().size(first)).isGreaterThan(950);
    }

    @Test
    void theBoundThatEvictsIsReported() {
        fill(create("count", 10, 1 << 20), 50, 100);
        fill(create("size", 1_000, 2_000), 50, 100);
        assertThat(causes).containsExactly("count MAX_ENTRIES", "size MAX_BYTES");
    }

    private long step(ShardCommand step) {
        Outcome outcome = apply(new Command.Sharding(step)).outcomes().get(0).get(0);
        assertThat(outcome.held()).isTrue();
        return outcome.afterVersion();
    }

    /** Fills a cache to its bounds, and moves half of its slots away, but none of its entries. */
    private long skewedPartition(long maxEntries, long maxBytes, ShardRegistry registry) {
        apply(new ControlCommand.SetLevel(FeatureLevel.LATEST));
        step(new RecoveryStep.Enroll(0, Topology.INITIAL, registry));
        step(new ShardCommand.SetTopology(Topology.INITIAL.next(Topology.INITIAL.shards())));
        apply(new ControlCommand.CreateCache(
                new CacheDefinition("p", ExpiryRule.ETERNAL, maxEntries, maxBytes, new TreeMap<>())
                        .withPartitioned(true)));
        long id = Partition.idOf(machine.state().cache("p").id());
        for (int i = 0; i < 100; i++) {
            put(id, i, i % 10 == 0 ? 906 : 6);
        }
        SlotSet empty = SlotSet.where(slot -> slot % 2 == 0)
                .minus(SlotSet.ofKeys(List.copyOf(machine.state().keys(id))));
        long epoch = step(new ShardCommand.BeginRound());
        step(new ShardCommand.Freeze(epoch, id, 1, empty, 1, 1_000));
        step(new ShardCommand.Release(epoch, id, epoch));
        return id;
    }

    @ParameterizedTest
    @CsvSource({"100, " + CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED + ", 10000", "100, 10000"})
    void aPartitionKeepsWhatAMoveLeavesUntilItIsTrimmed(long maxEntries, long maxBytes) {
        long id = skewedPartition(
                maxEntries, maxBytes, new ShardRegistry(Map.of(0L, ShardGroup.UNKNOWN), Set.of(), false));
        write(evictions.onLeadershipGained(machine.state()));
        put(id, 1, 6);
        assertThat(machine.state().size(id)).isEqualTo(100);

        put(id, 100, 6);
        assertThat(machine.state().size(id)).as("it does not grow").isLessThanOrEqualTo(100);

        step(new ShardCommand.Trim(id));
        CacheDefinition share = machine.state().cache(id).definition();
        assertThat((long) machine.state().size(id)).isBetween(1L, share.maxEntries());
        assertThat(bytes(id)).isLessThanOrEqualTo(share.maxBytes());
    }

    @Test
    void aPartitionThatNoCoordinatorWouldTrimEnforcesItsShare() {
        assertThat(machine.state().size(skewedPartition(100, CacheDefinition.UNBOUNDED, ShardRegistry.NONE)))
                .isEqualTo(50);
    }
}
