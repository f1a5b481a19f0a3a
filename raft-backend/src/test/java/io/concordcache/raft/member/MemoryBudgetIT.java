package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store stays within {@code memory.max}: it evicts what it may, and refuses the rest. */
@Timeout(120)
@Tag("slow")
class MemoryBudgetIT {
    private static final long BUDGET = 4 << 20;
    private static final long DATA_LIMIT = BUDGET * 85 / 100;
    /** Outcomes that sessions retain are not charged. */
    private static final long OUTCOMES = 50_000;

    private static final int VALUE = 10_000;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static MemberSettings with(MemberSettings settings, long budget) {
        return RecordCopier.with(
                settings, Map.of("limits", new SizeLimits(1 << 10, 16 << 20, 256 << 10, MemoryLimit.ofBytes(budget))));
    }

    private static long create(CacheStore store, String name, long maxEntries) {
        return store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                        name, ExpiryRule.ETERNAL, maxEntries, CacheDefinition.UNBOUNDED, new TreeMap<>())))
                .afterVersion();
    }

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array());
    }

    private static Command.Write put(long cache, int number, int size, Expiry expiry) {
        return new Command.Write(
                cache, key(number), Condition.ANY, new Mutation.Put(Bytes.wrap(new byte[size]), expiry));
    }

    private static Command.Write put(long cache, int number, int size) {
        return put(cache, number, size, Expiry.ETERNAL);
    }

    private static Command.Batch putAll(long cache, int from, int count) {
        return new Command.Batch(
                cache,
                IntStream.range(from, from + count)
                        .mapToObj(i -> put(cache, i, VALUE))
                        .toList());
    }

    private static void assertRefused(ThrowingCallable write) {
        assertThatThrownBy(write)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        e -> assertThat(e.reason()).isEqualTo(RequestRejectedException.Reason.STORE_FULL))
                .hasMessageContaining("memory.max");
    }

    /** Returns the number of entries that were accepted. */
    private static int fill(CacheStore store, long cache) {
        int[] next = {(int) store.size(cache)};
        assertRefused(() -> {
            for (; next[0] < 2 * BUDGET / VALUE; next[0]++) {
                store.execute(put(cache, next[0], VALUE));
            }
        });
        return next[0];
    }

    private static void evictsThenRefusesThenRecovers(CacheStore store, CacheStore member) {
        long pinned = create(store, "pinned", CacheDefinition.UNBOUNDED);
        long bounded = create(store, "bounded", 1_000_000);
        store.executeAll(putAll(pinned, 0, 20));

        for (int from = 0; from < 10 * BUDGET / VALUE; from += 20) {
            store.executeAll(putAll(bounded, from, 20));
            assertThat(member.memory().use().dataBytes()).isLessThan(DATA_LIMIT + OUTCOMES);
        }
        assertThat(store.size(bounded) * VALUE).isGreaterThan(DATA_LIMIT * 2 / 3);

        int accepted = fill(store, pinned);
        assertThat((long) accepted * VALUE).isBetween(DATA_LIMIT * 85 / 100, DATA_LIMIT);
        assertThat(store.size(pinned)).isEqualTo(accepted);
        assertThat(store.size(bounded)).isZero();
        assertRefused(() -> store.execute(put(bounded, 1, VALUE)));
        assertRefused(() -> store.executeAll(putAll(pinned, accepted, 2)));
        assertRefused(() -> store.execute(put(pinned, 0, 3 * VALUE)));

        assertThat(store.get(pinned, key(0), ReadLevel.LINEARIZABLE).value().length())
                .isEqualTo(VALUE);
        assertThat(store.execute(put(pinned, 0, VALUE + 500)).held())
                .as("a small overwrite")
                .isTrue();
        anUnlockPassesWithoutItsValue(store, pinned);
        anUnlockPassesWithTooManyFloors(store, pinned);
        refusalsDoNotHoldBackOtherCommands(store, pinned, accepted);

        for (int i = 0; i < 3; i++) {
            store.execute(put(pinned, i, VALUE, Expiry.after(1)));
        }
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> store.execute(put(pinned, accepted, 2 * VALUE)).held());
        theFloorsOfBothUnlocksApply(store, pinned);
        store.execute(new ControlCommand.DestroyCache(pinned));
        store.execute(new ControlCommand.DestroyCache(bounded));
    }

    private static void anUnlockPassesWithoutItsValue(CacheStore store, long cache) {
        LockId id = new LockId(store.lastStamp(), cache);
        Slot slot = new Slot(cache, key(-1));
        store.execute(new SoftLockCommand.SoftLock(id, 60_000, List.of(slot), List.of()));
        PrefixLock prefix = new PrefixLock(cache, key(-2), Long.MAX_VALUE, List.of(key(-2)));
        assertThat(store.execute(new SoftLockCommand.SoftLock(
                                id, 60_000, List.of(), List.of(), List.of(prefix), List.of()))
                        .held())
                .isTrue();
        SoftLockCommand.Fill fill = new SoftLockCommand.Fill(slot, Bytes.wrap(new byte[2 * VALUE]));
        List<SoftLockCommand.VersionFloor> floors = List.of(new SoftLockCommand.VersionFloor(slot, 5, 60_000));
        assertThat(store.execute(new SoftLockCommand.SoftUnlock(id, List.of(fill), List.of(), floors))
                        .held())
                .isTrue();
        assertThat(store.get(cache, key(-1), ReadLevel.LINEARIZABLE)).isNull();
    }

    private static void anUnlockPassesWithTooManyFloors(CacheStore store, long cache) {
        LockId id = new LockId(store.lastStamp(), cache);
        Slot slot = new Slot(cache, key(-3));
        store.execute(new SoftLockCommand.SoftLock(id, 60_000, List.of(slot), List.of()));
        List<SoftLockCommand.VersionFloor> floors =
                Collections.nCopies(500_000, new SoftLockCommand.VersionFloor(slot, 5, 60_000));
        assertThat(store.execute(new SoftLockCommand.SoftUnlock(id, List.of(), List.of(), floors))
                        .held())
                .isTrue();
    }

    private static void theFloorsOfBothUnlocksApply(CacheStore store, long cache) {
        for (Bytes key : List.of(key(-1), key(-3))) {
            Command stale = new LoadCommand.PutFromLoad(new Slot(cache, key), store.lastStamp() + 1, Bytes.EMPTY, 4);
            assertThat(store.execute(stale).status()).isEqualTo(Outcome.Status.FAILED);
        }
    }

    private static void refusalsDoNotHoldBackOtherCommands(CacheStore store, long cache, int entries) {
        var writes = IntStream.range(0, 100)
                .mapToObj(i -> store.submit(i % 2 == 0 ? put(cache, entries + i, 2 * VALUE) : put(cache, i, VALUE)))
                .toList();
        for (int i = 0; i < writes.size(); i++) {
            assertThat(writes.get(i)
                            .handle((outcomes, failure) -> failure == null)
                            .join())
                    .isEqualTo(i % 2 == 1);
        }
    }

    @Test
    void onASingleNode() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            evictsThenRefusesThenRecovers(store, store);
            assertThat(store.memory().use().evictions()).isPositive();
            assertThat(store.memory().use().refusedWrites()).isPositive();
        }
    }

    @Test
    void theSmallestMembersLimitAppliesEvenWhileItIsDown() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        3,
                        settings ->
                                with(settings, settings.cluster().self().id().equals("m3") ? BUDGET : 8 * BUDGET));
                ClientStore client = ClientStore.connect(RecordCopier.with(
                        ClientSettings.of("concord", cluster.members()),
                        Map.of("limits", new SizeLimits(1 << 10, 16 << 20, 256 << 10))))) {
            client.admin().transferLeadership("m1");
            for (String id : List.of("m1", "m2")) {
                await().atMost(PATIENCE)
                        .until(() -> cluster.store(id)
                                .components()
                                .dataLimit()
                                .member()
                                .equals("m3"));
            }
            evictsThenRefusesThenRecovers(client, cluster.store("m1"));
            evictsThenRefusesThenRecovers(cluster.store("m2"), cluster.store("m1"));

            cluster.stop("m3");
            cluster.store("m1").admin().transferLeadership("m2");
            long cache = create(client, "later", CacheDefinition.UNBOUNDED);
            assertThat((long) fill(client, cache) * VALUE).isLessThan(DATA_LIMIT);
            assertThatThrownBy(() -> client.execute(put(cache, -1, VALUE))).hasMessageContaining("on member m3");
        }
    }

    @Test
    void aFullStoreReportsAnOutageWithoutAQuorumAndIsFullAgainAfterARestart() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, settings -> with(settings, BUDGET));
                ClientStore client = ClientStore.connect(RecordCopier.with(
                        ClientSettings.of("concord", cluster.members()),
                        Map.of("operationTimeout", Duration.ofSeconds(3))))) {
            long cache = create(cluster.store("m1"), "pinned", CacheDefinition.UNBOUNDED);
            int accepted = fill(cluster.store("m1"), cache);

            cluster.stop("m2");
            cluster.stop("m3");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> client.execute(put(cache, -1, VALUE)))
                            .isInstanceOf(StoreUnavailableException.class));
            cluster.stop("m1");
            cluster.startAll();
            await().atMost(PATIENCE).until(() -> client.outage() == null);

            assertRefused(() -> client.execute(put(cache, -1, 2 * VALUE)));
            assertThat(client.size(cache)).isEqualTo(accepted);
            client.execute(new ControlCommand.DestroyCache(cache));
            assertThat(client.execute(put(create(client, "next", 10), 0, VALUE)).held())
                    .isTrue();
        }
    }

    @Test
    void theHistoryOfRemovalsDoesNotUseUpTheReserve() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            long cache = create(store, "pinned", CacheDefinition.UNBOUNDED);
            fill(store, cache);
            store.execute(new Command.Write(cache, key(-1), Condition.ANY, Mutation.REMOVE));
            assertThat(store.execute(put(cache, 0, VALUE + 500)).held()).isTrue();
        }
    }

    @Test
    void aRemovedValueFreesItsSpaceAndAChunkedOneCanBeOverwritten() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            long cache = create(store, "pinned", CacheDefinition.UNBOUNDED);
            long other = create(store, "other", CacheDefinition.UNBOUNDED);
            store.execute(new Command.Write(other, key(0), Condition.ANY, Mutation.REMOVE)); // the history is there
            store.execute(put(other, 1, 300_000));
            fill(store, cache);

            assertThat(store.execute(put(other, 1, 300_000)).held()).isTrue();
            store.execute(new Command.Write(
                    other, key(1), Condition.ANY, Mutation.REMOVE, Command.Returning.VALUE_BEFORE, 0));
            assertThat(store.execute(put(other, 2, 290_000)).held()).isTrue();
        }
    }

    @Test
    void aCommandRefusedAtItsLastChunkFreesItsSpace() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            long cache = create(store, "pinned", CacheDefinition.UNBOUNDED);
            long other = create(store, "other", CacheDefinition.UNBOUNDED);
            store.execute(put(other, 1, 300_000));
            fill(store, cache);
            store.execute(new ControlCommand.DestroyCache(other));

            assertRefused(() -> store.executeAll(putAll(cache, 10_000, 40)));
            assertThat(store.components().replica.state().transferBytes()).isPositive();
            assertThat(store.executeAll(putAll(cache, 10_000, 20))).hasSize(20);
        }
    }

    @Test
    void concurrentWritersCannotOvershoot() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            long cache = create(store, "pinned", CacheDefinition.UNBOUNDED);
            CompletableFuture.allOf(IntStream.range(0, 4_000)
                            .mapToObj(i -> store.submit(put(cache, i, VALUE)).exceptionally(refused -> List.of()))
                            .toArray(CompletableFuture[]::new))
                    .join();
            assertThat(store.memory().use().dataBytes()).isBetween(DATA_LIMIT - 2 * VALUE, DATA_LIMIT + OUTCOMES);
        }
    }

    @Test
    void aChunkedCommandReservesSpaceWithItsFirstChunk() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            long bounded = create(store, "bounded", 1_000_000);
            long pinned = create(store, "pinned", CacheDefinition.UNBOUNDED);
            for (int from = 0; from < 300; from += 20) {
                store.executeAll(putAll(bounded, from, 20));
            }

            assertRefused(() -> store.executeAll(putAll(pinned, 0, 250))); // it would fit, but not three times
            assertThat(store.components().replica.state().transferBytes()).isZero();
            assertThat(store.size(bounded)).as("nothing is evicted in vain").isEqualTo(300);

            assertThat(store.executeAll(putAll(pinned, 0, 100))).hasSize(100);
            assertThat(store.size(bounded)).isBetween(1L, 230L);

            fill(store, pinned);
            List<Command.Write> removals = IntStream.range(0, 300)
                    .mapToObj(i -> new Command.Write(
                            pinned,
                            Bytes.wrap(ByteBuffer.allocate(1000).putInt(i).array()),
                            Condition.ANY,
                            Mutation.REMOVE))
                    .toList();
            assertThat(store.executeAll(new Command.Batch(pinned, removals))).hasSize(300);
        }
    }

    @Test
    void regionWriteHistoryDoesNotFillTheStore() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            long region = create(store, "region", 1_000_000);
            CompletableFuture.allOf(IntStream.range(0, 5_000)
                            .mapToObj(i -> Bytes.wrap(
                                    ByteBuffer.allocate(1000).putInt(i).array()))
                            .map(key -> store.submit(new LoadCommand.Invalidate(new Slot(region, key))))
                            .toArray(CompletableFuture[]::new))
                    .join();
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> store.execute(put(region, 1, VALUE)).held());
        }
    }

    @Test
    void aDirectoryThatExceedsTheBudgetOpensWholeAndShrinksWhenItIsWritten(@TempDir Path directory) {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        long cache;
        try (MemberStore store = MemberStore.start(with(settings, 8 * BUDGET))) {
            cache = create(store, "bounded", 1_000_000);
            for (int from = 0; from < 800; from += 20) {
                store.executeAll(putAll(cache, from, 20));
            }
        }
        try (MemberStore store = MemberStore.start(with(settings, BUDGET))) {
            for (int i = 0; i < 100; i++) {
                store.execute(new Command.Write(cache, key(-1), Condition.ANY, Mutation.REMOVE));
                store.components().pollBudgets();
            }
            assertThat(store.size(cache)).isEqualTo(800);

            assertThat(store.execute(put(cache, 800, VALUE)).held()).isTrue();
            assertThat(store.memory().use().dataBytes()).isLessThan(DATA_LIMIT + OUTCOMES);
        }
    }
}
