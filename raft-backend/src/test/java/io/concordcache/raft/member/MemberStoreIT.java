package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.bytes;
import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The embedded member on a real log: restarts, snapshots, limits and corrupt files. */
@Tag("slow")
class MemberStoreIT extends FilesFixture {
    private MemberSettings disk() {
        return DurableSettings.of(Durability.DISK, directory());
    }

    private static long open(MemberStore store) {
        return Objects.requireNonNull(store.cache("c")).id();
    }

    private static Command.Write put(long cacheId, String key, Bytes value) {
        return new Command.Write(cacheId, bytes(key), Condition.ANY, new Mutation.Put(value, Expiry.ETERNAL));
    }

    private static Set<Thread> ofRatis() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("StateMachineUpdater"))
                .collect(Collectors.toSet());
    }

    /** An application may be unloaded as soon as it has closed its store. */
    @Test
    void nothingKeepsRunningAfterAMemoryStoreCloses() {
        Set<Thread> before = ofRatis();
        MemberStore store = MemberStore.start(MemberSettings.memory());
        fill(store, 10);
        assertThat(ofRatis()).hasSizeGreaterThan(before.size());
        store.close();
        assertThat(ofRatis()).isSubsetOf(before);
        assertThat(store.components().directory.path()).doesNotExist();
    }

    @Test
    void aRestartRestoresAllData() {
        long version;
        try (MemberStore store = MemberStore.start(disk())) {
            long cacheId = create(store);
            fill(store, cacheId, 100);
            version = Objects.requireNonNull(store.get(cacheId, bytes("k7"), ReadLevel.LINEARIZABLE))
                    .version();
        }
        try (MemberStore store = MemberStore.start(disk())) {
            assertFilled(store, 100);
            Command.Write next =
                    new Command.Write(open(store), bytes("k7"), new Condition.VersionIs(version), Mutation.REMOVE);
            assertThat(store.execute(next).held()).isTrue();
            Outcome later = store.execute(put(open(store), "k7", bytes("new")));
            assertThat(later.afterVersion()).isGreaterThan(version);
        }
    }

    /** Writes at every stack depth while unwinding, starting where the stack is almost exhausted. */
    @SuppressWarnings("InfiniteRecursion") // overflows the stack on purpose
    private static int writeDeep(MemberStore store, long cache) {
        int refused = 0;
        try {
            refused = writeDeep(store, cache);
        } catch (StackOverflowError e) {
            refused = 1;
        }
        if (refused > 0 && refused < 3_000) {
            try {
                TextCache.put(store, cache, "k" + refused % 100, "v");
            } catch (StackOverflowError e) {
                // expected if the stack is exhausted
            }
            return refused + 1;
        }
        return refused;
    }

    /** A write runs entirely on its caller's thread, whose stack may overflow at any point. */
    @Test
    void aStackOverflowInACallerLeavesTheStoreIntact() throws Exception {
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            long cache = TextCache.create(store);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            Thread deep = new Thread(
                    null,
                    () -> {
                        try {
                            assertThat(writeDeep(store, cache)).isGreaterThan(100);
                        } catch (Throwable e) {
                            failure.set(e);
                        }
                    },
                    "deep",
                    1 << 20);
            deep.start();
            deep.join();
            assertThat(failure.get()).isNull();
            TextCache.put(store, cache, "after", "v");
            assertThat(TextCache.get(store, cache, "after", ReadLevel.LINEARIZABLE))
                    .isEqualTo("v");
        }
    }

    @Test
    void memoryDurabilityKeepsNoDataAndLeavesNoFiles() {
        MemberStore store = MemberStore.start(MemberSettings.memory());
        Path path = store.components().directory.path();
        fill(store, 10);
        assertThat(path).isDirectory();
        store.close();
        Awaitility.await().untilAsserted(() -> assertThat(path).doesNotExist());

        try (MemberStore again = MemberStore.start(MemberSettings.memory())) {
            assertThat(again.caches()).isEmpty();
        }
    }

    /** Usually a snapshot is complete before the next entry arrives. */
    @Test
    void theLogIsDroppedHoweverSlowlyItGrows() {
        MemberSettings settings = snapshotsEach(disk(), 1);
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        try (MemberStore store = MemberStore.start(settings)) {
            long cacheId = create(store);
            // 40 MiB, in segments of 4 MiB
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
                store.execute(put(cacheId, "large", large));
                return store.stateMachine().applied().get() > 40;
            });
            Awaitility.await().until(() -> files(directory(), "log_").size() <= 3);
        }
    }

    @Test
    void snapshotsAreTakenByEntriesAndTheLogIsDropped() {
        MemberSettings settings = snapshotsEach(disk(), 50);
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        try (MemberStore store = MemberStore.start(settings)) {
            long cacheId = create(store);
            for (int i = 0; i < 120; i++) {
                store.execute(put(cacheId, "large", large));
            }
            fill(store, cacheId, 30);
            Awaitility.await().untilAsserted(() -> {
                assertThat(files(directory(), "snapshot.")).isNotEmpty().hasSizeLessThanOrEqualTo(2);
                // 120 MiB went in, in segments of 8 MiB
                assertThat(files(directory(), "log_").size()).isLessThan(10);
            });
        }
        try (MemberStore store = MemberStore.start(settings)) {
            assertThat(store.size(open(store))).isEqualTo(31);
            assertThat(Objects.requireNonNull(store.get(open(store), bytes("large"), ReadLevel.LINEARIZABLE))
                            .value())
                    .isEqualTo(large);
        }
    }

    @Test
    void snapshotsAreTakenByBytes() {
        try (MemberStore store = MemberStore.start(
                RecordCopier.with(snapshotsEach(disk(), 1L << 40), Map.of("snapshots.bytes", 1L << 20)))) {
            long cacheId = create(store);
            store.execute(put(cacheId, "large", Bytes.wrap(new byte[1 << 20])));
            Awaitility.await().until(() -> files(directory(), "snapshot.").size() == 1);
        }
    }

    @Test
    void snapshotsAreTakenByTimeWithoutTraffic() {
        try (MemberStore store = MemberStore.start(RecordCopier.with(
                snapshotsEach(disk(), 1L << 40), Map.of("snapshots.interval", Duration.ofMillis(200))))) {
            fill(store, 3);
            Awaitility.await().until(() -> !files(directory(), "snapshot.").isEmpty());
        }
    }

    /** The same applies to a member that still has the lower limit when others replicate to it. */
    @Test
    void aMemberReadsEntriesAboveItsOwnLimit() {
        Bytes large = Bytes.wrap(new byte[2 << 20]);
        try (MemberStore store = MemberStore.start(disk())) {
            store.execute(put(create(store), "large", large));
        }
        MemberSettings lower = RecordCopier.with(disk(), Map.of("limits.logEntryBytes", 1 << 20));
        try (MemberStore store = MemberStore.start(lower)) {
            assertThat(Objects.requireNonNull(store.get(open(store), bytes("large"), ReadLevel.LINEARIZABLE))
                            .value())
                    .isEqualTo(large);
        }
    }

    @Test
    void aValueLargerThanALogEntryArrivesWhole() {
        byte[] content = new byte[16 << 20];
        new Random(1).nextBytes(content);
        Bytes large = Bytes.wrap(content);
        try (MemberStore store = MemberStore.start(disk())) {
            long cacheId = create(store);
            assertThat(store.execute(put(cacheId, "large", large)).held()).isTrue();
        }
        try (MemberStore store = MemberStore.start(disk())) {
            assertThat(Objects.requireNonNull(store.get(open(store), bytes("large"), ReadLevel.LINEARIZABLE))
                            .value())
                    .isEqualTo(large);
        }
    }

    @Test
    @DisplayName("a batch larger than a log entry is atomic")
    void aBatchLargerThanALogEntryIsOneChange() {
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            long cacheId = create(store);
            List<Command.Write> writes = new ArrayList<>();
            for (int i = 0; i < 100_000; i++) {
                writes.add(put(cacheId, "key-" + i, bytes("a value of some forty characters, more or less " + i)));
            }
            List<Outcome> outcomes = store.executeAll(new Command.Batch(cacheId, writes));
            assertThat(outcomes).hasSize(100_000).allMatch(Outcome::held);
            assertThat(outcomes.stream().map(Outcome::afterVersion).distinct()).hasSize(1);
            assertThat(store.size(cacheId)).isEqualTo(100_000);
        }
    }

    @Test
    @DisplayName("oversized keys, values and batches")
    void oversizedWritesAreRefusedBeforeTheLog() {
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            long cacheId = create(store);
            assertThatThrownBy(() -> store.execute(put(cacheId, "k", Bytes.wrap(new byte[(16 << 20) + 1]))))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("16777217")
                    .hasMessageContaining("limits.value");
            assertThatThrownBy(() -> store.execute(put(cacheId, "k".repeat((64 << 10) + 1), bytes("v"))))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("limits.key");
            List<Command.Write> tooMany = new ArrayList<>();
            Bytes large = Bytes.wrap(new byte[16 << 20]);
            for (int i = 0; i < 17; i++) {
                tooMany.add(put(cacheId, "k" + i, large));
            }
            assertThatThrownBy(() -> store.executeAll(new Command.Batch(cacheId, tooMany)))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("fewer");
            assertThat(store.size(cacheId)).isZero();
            fill(store, cacheId, 3);
        }
    }

    @Test
    void entriesBeyondTheBoundAreEvicted() {
        CacheDefinition bounded = new CacheDefinition(
                "bounded", CacheDefinition.named("x").expiry(), 100, CacheDefinition.UNBOUNDED, new TreeMap<>());
        try (MemberStore store = MemberStore.start(disk())) {
            long cacheId =
                    store.execute(new ControlCommand.CreateCache(bounded)).afterVersion();
            fill(store, cacheId, 1000);
            Awaitility.await()
                    .untilAsserted(() -> assertThat(store.size(cacheId)).isBetween(50L, 100L));
        }
        // the policy knows its entries after a restart as well
        try (MemberStore store = MemberStore.start(disk())) {
            CacheInfo info = Objects.requireNonNull(store.cache("bounded"));
            fill(store, info.id(), 1000);
            Awaitility.await()
                    .untilAsserted(() -> assertThat(store.size(info.id())).isBetween(50L, 100L));
        }
    }

    /** Evictions are committed separately, so that the next write need not wait for them. */
    @Test
    void evictionsAreCommittedSeparatelyFromUserWrites() {
        CacheDefinition bounded = new CacheDefinition(
                "bounded", CacheDefinition.named("x").expiry(), 100, CacheDefinition.UNBOUNDED, new TreeMap<>());
        try (MemberStore store = MemberStore.start(disk())) {
            long cacheId =
                    store.execute(new ControlCommand.CreateCache(bounded)).afterVersion();
            assertThat(store.components().backgroundCommit.metrics().commands())
                    .as("the feature level")
                    .isOne();
            fill(store, cacheId, 1000);
            Awaitility.await().until(() -> store.size(cacheId) <= 100);
            assertThat(store.components().commit.metrics().commands()).isEqualTo(1 + 1000);
            assertThat(store.metrics().commit().commands())
                    .isEqualTo(1
                            + 1000
                            + store.components().backgroundCommit.metrics().commands());
        }
    }

    @Test
    @DisplayName("a directory in use by this process")
    void aDirectoryInUseIsRefusedAndNothingChanges() {
        try (MemberStore store = MemberStore.start(disk())) {
            fill(store, 5);
            assertThatThrownBy(() -> MemberStore.start(disk()))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("in use")
                    .hasMessageContaining("process " + ProcessHandle.current().pid());
            fill(store, open(store), 5);
        }
        try (MemberStore store = MemberStore.start(disk())) {
            assertFilled(store, 5);
        }
    }

    @Test
    @DisplayName("a file in place of the directory")
    void aFileInPlaceOfTheDirectoryIsRefused() throws IOException {
        Files.writeString(directory(), "not a directory");
        assertThatThrownBy(() -> MemberStore.start(disk()))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(directory().toString());
    }

    @Test
    @DisplayName("a directory that cannot be created")
    void aDirectoryThatCannotBeWrittenIsRefused() {
        // Even root cannot create anything here.
        Path unwritable = Path.of("/proc/concord");
        assertThatThrownBy(() -> MemberStore.start(DurableSettings.of(Durability.DISK, unwritable)))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("/proc/concord");
    }

    @Test
    @DisplayName("the directory of another cluster")
    void anotherClustersDirectoryIsRefused() {
        MemberSettings mine = disk();
        MemberStore.start(mine).close();
        MemberSettings other = RecordCopier.with(mine, Map.of("clusterName", "other"));
        assertThatThrownBy(() -> MemberStore.start(other))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("a cluster other than");
    }

    @Test
    @DisplayName("a single node whose port is in use")
    void anAddressInUseFailsTheStartWithoutExitingTheJvm() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            MemberSettings listening = RecordCopier.with(
                    MemberSettings.memory(),
                    Map.of("listen", new InetSocketAddress(InetAddress.getLoopbackAddress(), taken.getLocalPort())));
            assertThatThrownBy(() -> MemberStore.start(listening))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining(":" + taken.getLocalPort())
                    .hasMessageContaining("listen");
        }
    }

    @Test
    void keepsTheUsersUncaughtExceptionHandler() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        MemberStore.start(MemberSettings.memory()).close();
        assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(before);
    }

    @Test
    @DisplayName("a flipped bit in an open log file")
    void aCorruptLogIsRefused() throws IOException {
        try (MemberStore store = MemberStore.start(disk())) {
            fill(store, 100);
        }
        Path log = files(directory(), "log_").get(0);
        byte[] good = Files.readAllBytes(log);
        byte[] damaged = good.clone();
        damaged[good.length / 2] ^= 1;
        Files.write(log, damaged);
        assertThatThrownBy(() -> MemberStore.start(disk()))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("orrupted")
                .hasMessageContaining(directory().toString())
                .hasMessageContaining("backup");

        Files.write(log, good);
        try (MemberStore store = MemberStore.start(disk())) {
            assertFilled(store, 100);
        }
    }

    @Test
    @DisplayName("a truncated log file")
    void aLogTruncatedWithinItsLastEntryLosesOnlyThatEntry() throws IOException {
        try (MemberStore store = MemberStore.start(disk())) {
            fill(store, 100);
        }
        Path log = files(directory(), "log_").get(0);
        byte[] whole = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(whole, whole.length - 10));
        try (MemberStore store = MemberStore.start(disk())) {
            assertFilled(store, 99);
        }
    }

    @Test
    @DisplayName("the log lost, but not the vote")
    void aLostLogIsRefused() throws IOException {
        try (MemberStore store = MemberStore.start(disk())) {
            fill(store, 10);
        }
        Files.delete(files(directory(), "log_").get(0));
        assertThatThrownBy(() -> MemberStore.start(disk()))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("log is missing");
    }

    @Test
    @DisplayName("a flipped bit in each snapshot")
    void aCorruptSnapshotIsRefused() throws IOException {
        MemberSettings settings = snapshotsEach(disk(), 20);
        try (MemberStore store = MemberStore.start(settings)) {
            fill(store, 50);
            Awaitility.await().until(() -> !files(directory(), "snapshot.").isEmpty());
        }
        List<Path> snapshots = files(directory(), "snapshot.");
        for (Path snapshot : snapshots) {
            byte[] damaged = Files.readAllBytes(snapshot);
            damaged[damaged.length / 2] ^= 1;
            Files.write(snapshot, damaged);
        }
        assertThatThrownBy(() -> MemberStore.start(settings))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("corrupt snapshot")
                .hasMessageContaining("backup");
    }

    @Test
    void callsAfterCloseAreRefused() {
        MemberStore store = MemberStore.start(MemberSettings.memory());
        long cacheId = create(store);
        store.close();
        store.close();
        assertThatThrownBy(() -> store.execute(put(cacheId, "k", bytes("v"))))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(() -> store.get(cacheId, bytes("k"), ReadLevel.LINEARIZABLE))
                .isInstanceOf(RequestRejectedException.class);
    }
}
