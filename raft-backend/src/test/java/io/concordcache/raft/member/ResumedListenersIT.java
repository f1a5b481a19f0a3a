package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listeners of clients and members receive each change once and in order. The tests share a cluster. */
@Tag("slow")
class ResumedListenersIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static LocalCluster cluster;
    private static ClientStore client;

    private static final class Recorder implements ChangeListener {
        final Queue<Change> changes = new ConcurrentLinkedQueue<>();
        final AtomicInteger gaps = new AtomicInteger();

        Recorder(CacheStore store, long cache) {
            var _ = store.subscribe(cache, this);
        }

        @Override
        public void changed(Change change) {
            changes.add(change);
        }

        @Override
        public void missed() {
            gaps.incrementAndGet();
        }

        /** Each change of the only key has the value of its predecessor as the old value. */
        void assertChainOf(int count) {
            await().atMost(PATIENCE).until(() -> changes.size() >= count || gaps.get() > 0);
            assertThat(gaps).hasValue(0);
            assertThat(changes.size()).isEqualTo(count);
            Entry last = null;
            for (Change change : changes) {
                assertThat(change.before()).isEqualTo(last);
                last = change.after();
            }
        }
    }

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(3, ResumedListenersIT::withSmallBudget);
        client = connect(cluster);
    }

    /** Its buffers are smaller than the events of the bulk operations. */
    private static MemberSettings withSmallBudget(MemberSettings settings) {
        return RecordCopier.with(
                settings, Map.of("limits", new SizeLimits(1 << 10, 1 << 20, 3 << 20, MemoryLimit.ofBytes(64 << 20))));
    }

    private static ClientStore connect(LocalCluster to) {
        return ClientStore.connect(
                RecordCopier.with(ClientSettings.of("concord", to.members()), Map.of("operationTimeout", PATIENCE)));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static long create(String name) {
        return client.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)))
                .afterVersion();
    }

    @Test
    void aRollingRestartLosesNothing() {
        long busy = create("busy");
        long idle = create("idle");
        Recorder ofBusy = new Recorder(client, busy);
        Recorder ofIdle = new Recorder(client, idle);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Integer> written = CompletableFuture.supplyAsync(
                () -> {
                    int count = 0;
                    while (!done.get()) {
                        try {
                            TextCache.put(client, busy, "k", "v" + count);
                            count++;
                        } catch (StoreUnavailableException notApplied) {
                            LocalCluster.awaitEndOfOutage(client);
                        }
                    }
                    return count;
                },
                task -> new Thread(task).start());
        try {
            for (Member member : cluster.members()) {
                cluster.stop(member.id());
                var _ = cluster.startMember(member);
            }
        } finally {
            done.set(true);
        }

        ofBusy.assertChainOf(written.join());
        TextCache.put(client, idle, "k", "v");
        ofIdle.assertChainOf(1);
    }

    @Test
    void bulkOperationsDeliverAllTheirChanges() {
        long cache = create("bulk");
        Recorder ofClient = new Recorder(client, cache);
        List<Bytes> keys = IntStream.range(0, 2_000)
                .mapToObj(i -> TextCache.bytes("k" + i))
                .toList();

        for (Mutation each : List.of(new Mutation.Put(Bytes.wrap(new byte[5_000]), Expiry.BY_RULE), Mutation.REMOVE)) {
            var _ = client.executeAll(new Command.Batch(
                    cache,
                    keys.stream()
                            .map(key -> new Command.Write(cache, key, Condition.ANY, each))
                            .toList()));

            assertThat(ofClient.gaps).hasValue(0);
            assertThat(ofClient.changes.stream().map(Change::key).toList()).isEqualTo(keys);
            ofClient.changes.clear();
        }
    }

    @Test
    void aMemberReceivesTheChangesThatASnapshotSkips() {
        long cache = create("skipped");
        MemberStore behind = cluster.follower();
        Recorder ofMember = new Recorder(behind, cache);
        TextCache.put(behind, cache, "k", "first");
        CompletableFuture<Void> mayRestart = new CompletableFuture<>();
        behind.components().scheduler.execute(mayRestart::join);
        long applied = behind.stateMachine().applied().get();
        try {
            behind.current().close();
            MemberStore leader = cluster.stores().stream()
                    .filter(store -> store.components().replica.isLeading())
                    .findFirst()
                    .orElseThrow();
            long filler = create("filler");
            for (int i = 0; i < 40; i++) {
                TextCache.put(leader, cache, "k", i + "v".repeat(10_000));
                TextCache.put(leader, filler, "k", "v".repeat(500_000)); // the current log segment is never purged
            }
            for (int i = 0; i < 2; i++) {
                leader.admin().snapshot(leader.components().cluster.self().id());
            }
        } finally {
            mayRestart.complete(null);
        }

        ofMember.assertChainOf(41);
        await().atMost(PATIENCE).until(() -> behind.stateMachine().snapshotIndex() > applied);
        await().atMost(PATIENCE)
                .ignoreException(StoreUnavailableException.class)
                .untilAsserted(() -> TextCache.put(behind, cache, "k", "last"));
        ofMember.assertChainOf(42);
    }

    @Test
    void aSingleServerRebuildsItsHistoryFromItsLog() throws IOException {
        try (LocalCluster single = LocalCluster.start(1);
                ClientStore listening = connect(single)) {
            long cache = TextCache.create(listening);
            Recorder recorder = new Recorder(listening, cache);
            TextCache.put(single.store("m1"), cache, "k", "before");

            single.stop("m1");
            TextCache.put(single.startMember(single.members().get(0)), cache, "k", "after");

            recorder.assertChainOf(2);
        }
    }
}
