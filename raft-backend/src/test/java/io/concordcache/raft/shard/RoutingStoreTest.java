package io.concordcache.raft.shard;

import static io.concordcache.raft.shard.TestCache.assertRejected;
import static io.concordcache.raft.shard.TestCache.key;
import static io.concordcache.raft.shard.TestCache.keys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The router and the operator's commands, on shards in memory. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RoutingStoreTest {
    private final LocalShards shards = new LocalShards();
    private final TestCache cache = TestCache.create(shards.connect());

    @AfterEach
    void close() {
        shards.close();
    }

    private List<Bytes> keysOf(String shard) {
        return TestCache.keysOf(shards.view(), shard);
    }

    private void addSkewed(String name, long skewMillis) {
        shards.admin().add(name, shards.start(name));
        shards.shard(name).skewMillis.set(skewMillis);
        shards.admin().allowClockSkew(true);
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, 0, 3_600_000})
    void aRemoveDefeatsARacingLoadButNotALaterOne(long skewMillis) {
        addSkewed("b", 0);
        shards.rebalance();
        shards.shard(skewMillis < 0 ? "home" : "b").skewMillis.addAndGet(Math.abs(skewMillis));
        TestCache other = TestCache.open(shards.connect());

        for (Bytes key : keys()) {
            long racing = cache.beginLoad(key);
            other.remove(key);
            long later = cache.beginLoad(key);
            assertThat(cache.endLoad(key, racing)).isFalse();
            assertThat(cache.endLoad(key, later)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, 0, 3_600_000})
    void aRemoveOnThePreviousOwnerDefeatsALoad(long skewMillis) {
        addSkewed("b", skewMillis);
        shards.beforeStep(step -> shards.shard("b").isDown = step instanceof ShardCommand.Import);
        assertThat(shards.rebalance()).contains("shard 'b'");
        shards.beforeStep(step -> {});
        shards.shard("b").isDown = false;
        assertThat(cache.store().size(cache.id())).isZero(); // connects to b, so that the sample includes its clock
        long racing = cache.beginLoad(key(0));
        keys().forEach(cache::remove);

        assertThat(shards.rebalance()).isEmpty();

        assertThat(keys()).noneMatch(key -> cache.endLoad(key, racing));
        assertThat(keys()).allMatch(key -> cache.endLoad(key, cache.beginLoad(key)));
    }

    /** Otherwise a slow load or entry processor could not finish on a new shard until the whole rebalance has. */
    @Test
    void theArrivalOfOtherSlotsDoesNotDefeatALoad() {
        cache.fill(1_000, 1_600, 10_000);
        shards.admin().add("b", shards.start("b"));
        Bytes key = keysOf("b").stream()
                .min(Comparator.comparingInt(SlotSet::slotOf))
                .orElseThrow();
        List<Long> stamps = new ArrayList<>();
        shards.beforeStep(step -> {
            if (step instanceof ShardCommand.EndMove) {
                stamps.add(cache.beginLoad(key));
            }
        });

        assertThat(shards.rebalance()).isEmpty();

        assertThat(stamps).as("moves").hasSizeGreaterThan(2);
        assertThat(cache.endLoad(key, stamps.get(0))).isTrue();
    }

    @Test
    void versionsDeadlinesAndKeyLocksMoveToAShardWhoseClockIsBehind() {
        addSkewed("b", -3_600_000);
        Bytes key = keysOf("b").get(0);
        cache.store()
                .execute(
                        new Command.Write(cache.id(), key, Condition.ANY, new Mutation.Put(key, Expiry.after(60_000))));
        Entry before = cache.get(key);
        long token = cache.store()
                .execute(new Command.LockKey(cache.id(), key, 60_000))
                .afterVersion();

        assertThat(shards.rebalance()).isEmpty();

        assertThat(cache.get(key)).isEqualTo(before);
        assertThat(cache.put(key).status()).isEqualTo(Outcome.Status.LOCKED);
        assertThat(cache.store()
                        .execute(new Command.UnlockKey(cache.id(), key, token))
                        .held())
                .isTrue();
        shards.shard("b").skewMillis.addAndGet(60_000);
        assertThat(cache.get(key)).isNull();
        assertThat(cache.put(key).afterVersion()).isGreaterThan(token);
    }

    @Test
    void clockSkewStopsMovesUntilItIsAllowed() {
        shards.admin().add("b", shards.start("b"));
        shards.shard("b").skewMillis.set(10_000);
        assertThat(shards.rebalance()).contains("--allow-clock-skew");
        shards.admin().allowClockSkew(true);
        assertThat(shards.rebalance()).isEmpty();
        assertThat(shards.view().isBalanced()).isTrue();
    }

    @Test
    void aShardThatIsDownFailsOnlyItsKeys() {
        cache.putAll();
        shards.add("b");
        List<Bytes> ofB = keysOf("b");
        List<Bytes> ofHome = keysOf("home");
        assertThat(cache.getAll(keys())).doesNotContainNull();
        shards.shard("b").isDown = true;

        for (TestCache client : List.of(cache, TestCache.open(shards.connect()))) {
            assertThat(client.getAll(ofHome)).doesNotContainNull();
            assertThat(client.put(ofHome.get(0)).held()).isTrue();
            List<ThrowingCallable> calls = List.of(
                    () -> client.get(ofB.get(0)),
                    () -> client.put(ofB.get(0)),
                    () -> client.getAll(keys()),
                    () -> client.store().size(client.id()),
                    () -> client.store()
                            .keys(client.id(), ReadLevel.LINEARIZABLE)
                            .forEachRemaining(key -> {}));
            calls.forEach(call -> assertThatThrownBy(call)
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("shard 'b'"));
            assertThatThrownBy(client::putAll)
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("other shards have applied");
        }
        shards.shard("b").isDown = false;
        assertThat(cache.getAll(keys())).doesNotContainNull();
    }

    @Test
    void aClientThatNeverReachedAShardStopsWaitingForIt() {
        shards.add("b");
        Bytes key = keysOf("b").get(0);
        shards.shard("b").isDown = true;
        TestCache late = TestCache.open(shards.connect());

        await().atMost(Duration.ofSeconds(8)).until(() -> {
            long began = System.nanoTime();
            assertThatThrownBy(() -> late.get(key)).hasMessageContaining("shard 'b'");
            return System.nanoTime() - began < Duration.ofMillis(100).toNanos();
        });
    }

    @Test
    void otherShardsWorkWhileHomeIsDown() {
        shards.add("b");
        List<Bytes> ofB = keysOf("b");
        Bytes ofHome = keysOf("home").get(0);
        assertThat(cache.get(ofB.get(0))).isNull();
        shards.shard("home").isDown = true;

        assertThat(ofB).allMatch(key -> cache.endLoad(key, cache.beginLoad(key)));
        assertThat(cache.getAll(ofB)).doesNotContainNull();
        assertThatThrownBy(() -> cache.get(ofHome)).hasMessageContaining("shard 'home'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "getAll", "submit"})
    void aCallToAShardThatWasRemovedAndStoppedGoesToTheNewOwner(String method) {
        cache.putAll();
        shards.add("b");
        Bytes key = keysOf("b").get(0);
        assertThat(cache.get(key)).isNotNull();
        LocalShards.Shard b = shards.shard("b");
        b.beforeCall = called -> {
            if (called.equals(method)) {
                shards.admin().remove("b");
                shards.rebalance();
                b.isDown = true;
                cache.store().directory().refreshHome(); // the periodic refresh, while the call waits for b
            }
        };

        switch (method) {
            case "get" -> assertThat(cache.get(key)).isNotNull();
            case "getAll" -> assertThat(cache.getAll(List.of(key))).doesNotContainNull();
            default -> assertThat(cache.put(key).existed()).isTrue();
        }
        assertThat(b.isDown).isTrue();
    }

    /** The shard deletes its partition in between, and with it the record that slots have left. */
    @Test
    void aReadThatSpansTheRemovalAndReturnOfItsShardIsNotTrusted() {
        shards.add("b");
        long partitionId = Partition.idOf(cache.id());
        Partition before = shards.shard("b").store.shardState().partition(partitionId);
        shards.admin().remove("b");
        shards.rebalance();
        shards.admin().add("b", LocalShards.servers("b"));
        shards.rebalance();

        Partition after = shards.shard("b").store.shardState().partition(partitionId);
        assertThat(after.owned().intersection(before.owned())).isNotEqualTo(SlotSet.NONE);
        assertThat(after.ownedSince(before)).isEqualTo(SlotSet.NONE);
    }

    /** A pending repair would empty the shard's slots if it came back on the wrong directory. */
    @Test
    void aRepairIsRefusedWhileAShardIsDown() {
        shards.add("b");
        shards.shard("b").isDown = true;
        assertRejected(shards.admin()::repair, Reason.PARTITIONED, "the shard 'b' does not respond");
        assertThat(shards.view().topology().isSettled()).isTrue();
    }

    @Test
    void theNearCacheOfARemovedShardIsClosed() {
        shards.add("b");
        try (EntryReader reader = cache.store().reader(cache.id(), new NearBounds(100, Duration.ofSeconds(1)))) {
            keys().forEach(key -> reader.get(key, ReadLevel.LINEARIZABLE));
            assertThat(shards.shard("b").openReaders).hasValue(1);
            shards.admin().remove("b");
            shards.beforeStep(step -> {
                if (step instanceof ShardCommand.SetTopology) { // b has no partition, but is still in the topology
                    var _ = cache.store().directory().readAll(Duration.ofSeconds(5));
                    keys().forEach(key -> reader.get(key, ReadLevel.LINEARIZABLE));
                }
            });
            shards.rebalance();
            cache.store().directory().refreshHome();

            keys().forEach(key -> reader.get(key, ReadLevel.LINEARIZABLE));

            assertThat(shards.shard("b").openReaders).hasValue(0);
            assertThat(shards.shard("home").openReaders).hasValue(1);
        }
    }

    @Test
    void writesThatWaitForAMoveShareTheirRefreshesAndApplyOnce() {
        shards.admin().add("b", shards.start("b"));
        List<Bytes> moving = keysOf("b");
        List<CompletableFuture<List<Outcome>>> writes = new ArrayList<>();
        shards.beforeStep(step -> {
            if (step instanceof ShardCommand.Release) {
                AtomicInteger attempts = new AtomicInteger();
                shards.shard("home").beforeCall = method -> attempts.addAndGet(method.equals("submit") ? 1 : 0);
                shards.shard("home").stateReads.set(0);
                long began = System.nanoTime();
                moving.forEach(key -> writes.add(cache.store().submit(cache.put(key, Condition.ABSENT))));
                await().pollInterval(Duration.ofMillis(5)).until(() -> attempts.get() > 12 * moving.size());
                assertThat(shards.shard("home").stateReads.get())
                        .isLessThan(5
                                + (int) Duration.ofNanos(System.nanoTime() - began)
                                                .toMillis()
                                        / 5);
                assertThat(writes).noneMatch(CompletableFuture::isDone);
            }
        });

        shards.rebalance();

        assertThat(writes).isNotEmpty().allMatch(write -> write.join().get(0).held());
    }

    @Test
    void aListenerMayCloseItsSubscriptionWhileAnotherShardDelivers() throws InterruptedException {
        shards.add("b");
        Bytes ofB = keysOf("b").get(0);
        Bytes ofHome = keysOf("home").get(0);
        assertThat(cache.get(ofB)).isNull();
        Thread other = new Thread(() -> cache.put(ofB));
        other.setDaemon(true);
        AtomicReference<CacheStore.Subscription> subscription = new AtomicReference<>();
        List<Bytes> delivered = new CopyOnWriteArrayList<>();
        subscription.set(cache.store().subscribe(cache.id(), change -> {
            delivered.add(change.key());
            other.start();
            await().until(() -> other.getState() == Thread.State.BLOCKED);
            subscription.get().close();
        }));

        assertTimeoutPreemptively(Duration.ofSeconds(5), () -> cache.put(ofHome));

        other.join();
        assertThat(delivered).containsExactly(ofHome);
    }

    @Test
    void destroyDeletesThePartitionsOfShardsThatAreStillConnecting() {
        cache.putAll();
        shards.add("b");
        Bytes key = keysOf("b").get(0);
        assertThat(cache.get(key)).isNotNull();
        RoutingStore fresh =
                shards.connectSlowly(() -> shards.shard("home").store.cache(TestCache.NAME) == null);

        fresh.execute(
                new ControlCommand.DestroyCache(fresh.cache(TestCache.NAME).id()));

        assertThat(shards.shard("b").store.shardState().partitions()).isEmpty();
        assertRejected(() -> cache.get(key), Reason.NO_SUCH_CACHE, "");
        assertThat(cache.put(key).status()).isEqualTo(Outcome.Status.NO_CACHE);
    }

    @Test
    void aShardThatMissedTheDestructionIsCleanedUp() {
        shards.add("b");
        shards.shard("b").isDown = true;
        assertThat(cache.store()
                        .execute(new ControlCommand.DestroyCache(cache.id()))
                        .held())
                .isTrue();
        shards.shard("b").isDown = false;
        shards.rebalance();
        assertThat(shards.shard("b").store.shardState().partitions()).isEmpty();
    }

    @Test
    void aLostShardIsAbandonedAndOnlyItsKeysAreLost() {
        cache.putAll();
        shards.add("b");
        shards.add("c");
        List<Bytes> lost = keysOf("b");
        assertThat(cache.getAll(keys())).doesNotContainNull();
        shards.shard("b").isDown = true;

        shards.admin().abandon("b");
        assertThat(shards.rebalance()).isEmpty();

        assertThat(shards.view().topology().isSettled()).isTrue();
        await().ignoreExceptionsInstanceOf(StoreUnavailableException.class)
                .untilAsserted(
                        () -> assertThat(keys()).allMatch(key -> (cache.get(key) == null) == lost.contains(key)));
        assertThat(lost).allMatch(key -> cache.put(key).held());
    }

    @Test
    void aShardThatLostItsDataServesNothingUntilTheRepair() {
        cache.putAll();
        shards.add("b");
        List<Bytes> lost = keysOf("b");
        shards.start("b");
        assertThat(shards.rebalance()).contains("the shard 'b' lost data", "concord shards repair");
        TestCache client = TestCache.open(shards.connect());
        CompletableFuture<List<Outcome>> write = client.store().submit(client.put(lost.get(0), Condition.ABSENT));
        assertThat(client.getAll(keysOf("home"))).doesNotContainNull();
        assertThat(write).isNotDone();

        shards.admin().repair();
        assertThat(shards.rebalance()).isEmpty();

        assertThat(write.join().get(0).held()).isTrue();
        assertThat(client.get(lost.get(1))).isNull();
    }

    @Test
    void aTimeoutNamesTheShardThatIsStillBeingConnected() {
        shards.add("b");
        Bytes key = keysOf("b").get(0);
        shards.shard("home").operationTimeout = Duration.ofSeconds(1);
        AtomicBoolean responds = new AtomicBoolean();
        TestCache client = TestCache.open(shards.connectSlowly(responds::get));

        assertThatThrownBy(() -> client.get(key))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("shard 'b' has not responded");

        responds.set(true);
        await().ignoreExceptionsInstanceOf(StoreUnavailableException.class)
                .until(() -> client.put(key).held());
    }

    @Test
    void slotsWithoutAnOwnerFailFastAfterOneTimeout() {
        shards.add("b");
        Bytes lost = keysOf("b").get(0);
        shards.start("b");
        shards.shard("home").operationTimeout = Duration.ofSeconds(1);
        TestCache client = TestCache.open(shards.connect());
        assertThatThrownBy(() -> client.get(lost)).hasMessageContaining("within 1000 ms");

        assertThat(List.<ThrowingCallable>of(() -> client.get(lost), () -> client.put(lost)))
                .allSatisfy(call -> assertThatThrownBy(call)
                        .isInstanceOf(StoreUnavailableException.class)
                        .hasMessageStartingWith("not applied: no shard serves"));
        assertThat(client.getAll(keysOf("home"))).containsOnlyNulls();

        shards.rebalance();
        shards.admin().repair();
        shards.rebalance();
        await().ignoreExceptionsInstanceOf(StoreUnavailableException.class) // until the client has refreshed its hints
                .until(() -> client.put(lost).held());
    }

    @Test
    void unsuitableServersAreRefused() {
        ShardAdmin admin = shards.admin();
        shards.add("b");
        shards.start("used");
        shards.shard("used").store.execute(new ControlCommand.CreateCache(CacheDefinition.named("own")));
        shards.start("foreign");
        shards.shard("foreign").store.execute(new Command.Sharding(new ShardCommand.Fence(99, 2, 1)));
        shards.start("down");
        shards.shard("down").isDown = true;

        Map.of(
                        "used", "caches of their own",
                        "foreign", "belong to another cluster",
                        "down", "no member responds",
                        "b", "already the shard 'b'",
                        "home", "already the shard 'home'")
                .forEach((group, why) ->
                        assertRejected(() -> admin.add("x", LocalShards.servers(group)), Reason.PARTITIONED, why));
        assertThat(shards.view().topology().shards()).hasSize(2);
    }

    @Test
    void theLastShardCannotBeRemoved() {
        assertRejected(() -> shards.admin().remove("home"), Reason.PARTITIONED, "the last one");
        assertRejected(() -> shards.admin().remove("b"), Reason.PARTITIONED, "there is no shard 'b'");
    }

    @Test
    void theSecondOfTwoOperatorsIsRefused() {
        cache.putAll();
        List<Member> b = shards.start("b");
        List<Member> c = shards.start("c");
        ShardAdmin other = new ShardAdmin(shards.connect());
        shards.shard("c").beforeCall = method -> other.add("b", b); // while c is being checked

        assertRejected(() -> shards.admin().add("c", c), Reason.PARTITIONED, "the shard 'b' is being added");

        assertThat(shards.rebalance()).isEmpty();
        assertThat(cache.getAll(keys())).doesNotContainNull();
    }

    @Test
    void anAddedShardDoesNotPassForAHomeShard() {
        shards.add("b");
        ShardAdmin admin = new ShardAdmin(shards.connectTo("b"));
        assertRejected(() -> admin.view(Duration.ofSeconds(1)), Reason.PARTITIONED, "an added shard");
        assertRejected(admin::repair, Reason.PARTITIONED, "an added shard");
    }
}
