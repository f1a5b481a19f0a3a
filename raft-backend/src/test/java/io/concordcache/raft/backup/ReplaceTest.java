package io.concordcache.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.definition.Definitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests restoring into a store in which the backup's caches exist or are created concurrently. */
@Timeout(120)
class ReplaceTest {
    private static final int ENTRIES = 20;
    private static final long BOUND = 500;

    @TempDir
    static Path directory;

    private static Path backup;

    private final LocalStore store = new LocalStore(System::currentTimeMillis);

    private static CacheDefinition definition(String name, String type, long maxEntries) {
        return new CacheDefinition(
                name, ExpiryRule.ETERNAL, maxEntries, CacheDefinition.UNBOUNDED, new TreeMap<>(Map.of("type", type)));
    }

    private static long create(CacheStore store, String name, String type, long maxEntries) {
        return store.execute(new ControlCommand.CreateCache(definition(name, type, maxEntries)))
                .afterVersion();
    }

    /** Backs up caches a and b; the bound of a was raised after its creation. */
    @BeforeAll
    static void takeBackup() {
        backup = directory.resolve("all.concord.gz");
        try (MemberStore source = MemberStore.start(MemberSettings.memory())) {
            long a = create(source, "a", "text", 2);
            long b = create(source, "b", "text", BOUND);
            var _ = Definitions.change(source, "a", now -> definition("a", "text", BOUND), () -> "a test");
            TextCache.put(source, b, "k0", "saved");
            for (int i = 0; i < ENTRIES; i++) {
                TextCache.put(source, a, "k" + i, "saved");
            }
            var _ = Backup.take(source, backup, bytes -> {});
        }
    }

    private static CacheInfo assertRestored(CacheStore store) {
        CacheInfo a = Objects.requireNonNull(store.cache("a"));
        assertThat(a.definition().maxEntries()).isEqualTo(BOUND);
        assertThat(a.definition().attributes()).containsEntry("type", "text");
        for (int i = 0; i < ENTRIES; i++) {
            assertThat(TextCache.get(store, a.id(), "k" + i, ReadLevel.LINEARIZABLE))
                    .isEqualTo("saved");
        }
        assertThat(TextCache.get(store, a.id(), "extra", ReadLevel.LINEARIZABLE))
                .isEqualTo("none");
        return a;
    }

    @Test
    void aCompatibleCacheKeepsItsIdAndOthersAreUntouched() {
        long a = create(store, "a", "text", 7);
        long other = create(store, "other", "text", 7);
        TextCache.put(store, a, "k0", "newer");
        TextCache.put(store, a, "extra", "newer");
        TextCache.put(store, other, "k0", "newer");
        assertThatThrownBy(() -> Backup.restore(store, backup, entries -> {}))
                .hasMessageContaining("concord restore --replace");

        assertThat(Backup.replace(store, backup, entries -> {}))
                .isEqualTo(new Backup.Restored(2, ENTRIES + 1, 0, List.of(), 0));
        assertThat(assertRestored(store).id()).isEqualTo(a);
        assertThat(TextCache.get(store, other, "k0", ReadLevel.LINEARIZABLE)).isEqualTo("newer");
    }

    @Test
    void aCacheOfOtherTypesIsCreatedAgain() {
        long a = create(store, "a", "number", 7);
        TextCache.put(store, a, "extra", "newer");
        var _ = Backup.replace(store, backup, entries -> {});
        assertThat(assertRestored(store).id()).isNotEqualTo(a);
    }

    @Test
    void aLockedKeyIsRestoredAfterItsLockExpires() {
        long a = create(store, "a", "text", BOUND);

        var _ = store.execute(new Command.LockKey(a, TextCache.bytes("k7"), 400));
        assertThat(Backup.replace(store, backup, entries -> {}).entries()).isEqualTo(ENTRIES + 1);
        assertRestored(store);
    }

    @Test
    void aWriteDuringTheRestoreIsKept() {
        Path large = directory.resolve("large.concord.gz");
        int keys = 1_500;
        try (MemberStore source = MemberStore.start(MemberSettings.memory())) {
            long saved = create(source, "a", "text", keys);
            Mutation put = new Mutation.Put(TextCache.bytes("saved"), Expiry.ETERNAL);
            var _ = source.executeAll(new Command.Batch(
                    saved,
                    IntStream.range(0, keys)
                            .mapToObj(i -> new Command.Write(saved, TextCache.bytes("k" + i), Condition.ANY, put))
                            .toList()));
            var _ = Backup.take(source, large, bytes -> {});
        }
        long a = create(store, "a", "text", keys);
        List<String> written = new ArrayList<>();

        var _ = Backup.replace(
                store,
                large,
                entries -> IntStream.range(0, keys)
                        .mapToObj(i -> "k" + i)
                        .filter(key -> TextCache.get(store, a, key, ReadLevel.LINEARIZABLE)
                                .equals("none"))
                        .limit(1)
                        .forEach(key -> {
                            TextCache.put(store, a, key, "newer");
                            written.add(key);
                        }));

        assertThat(written).hasSize(1);
        assertThat(TextCache.get(store, a, written.getFirst(), ReadLevel.LINEARIZABLE))
                .isEqualTo("newer");
        assertThat(store.size(a)).isEqualTo(keys);
    }

    @Test
    void sessionsAreRestoredOnlyIfTheirCacheWasLost() {
        Path file = directory.resolve("sessions.concord.gz");
        String name = "spring-sessions-shop";
        try (MemberStore live = MemberStore.start(MemberSettings.memory())) {
            long sessions = create(live, name, "text", BOUND);
            TextCache.put(live, sessions, "ended", "anna");
            long taken = Backup.take(live, file, bytes -> {}).takenAtMillis();
            var _ = live.execute(new Command.Write(sessions, TextCache.bytes("ended"), Condition.ANY, Mutation.REMOVE));
            TextCache.put(live, sessions, "begun", "ben");

            assertThat(Backup.replace(live, file, entries -> {}).leftOut()).containsExactly(name);
            assertThat(TextCache.get(live, sessions, "ended", ReadLevel.LINEARIZABLE))
                    .isEqualTo("none");
            assertThat(TextCache.get(live, sessions, "begun", ReadLevel.LINEARIZABLE))
                    .isEqualTo("ben");

            var _ = live.execute(new ControlCommand.DestroyCache(sessions));
            await().until(() -> live.nowMillis() > taken + 1);
            long successor = create(live, name, "text", BOUND);
            assertThat(Backup.replace(live, file, entries -> {}).leftOut()).isEmpty();
            assertThat(TextCache.get(live, successor, "ended", ReadLevel.LINEARIZABLE))
                    .isEqualTo("anna");
        }
    }

    @Test
    void aCorruptBackupReplacesNothing() throws IOException {
        long a = create(store, "a", "text", BOUND);
        TextCache.put(store, a, "k0", "newer");
        byte[] bytes = Files.readAllBytes(backup);
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 10));
        assertThatThrownBy(() -> Backup.replace(store, cut, entries -> {})).isInstanceOf(BackupException.class);
        assertThat(TextCache.get(store, a, "k0", ReadLevel.LINEARIZABLE)).isEqualTo("newer");
    }

    @Test
    void aPlainRestoreDoesNotFillACacheThatWasCreatedMeanwhile() {
        assertThatThrownBy(() -> Backup.restore(store, backup, entries -> create(store, "b", "number", 7)))
                .isInstanceOf(BackupException.class)
                .hasMessageContainingAll("only 20 of 21", "concurrently created the cache 'b'", "--replace");
        assertThat(store.size(Objects.requireNonNull(store.cache("b")).id())).isZero();
    }

    @Test
    @Tag("slow")
    void replacesWhileAnApplicationWritesAndRecreatesTheCache() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            CacheStore application = cluster.follower();
            for (CacheStore operator : List.of(client, application)) {
                for (String type : List.of("text", "number")) {
                    CacheInfo before = operator.cache("a");
                    if (before != null) {
                        var _ = Definitions.destroy(operator, before);
                    }
                    TextCache.put(application, create(application, "a", type, BOUND), "extra", "newer");
                    AtomicBoolean end = new AtomicBoolean();
                    CompletableFuture<?> traffic = CompletableFuture.runAsync(
                            () -> {
                                while (!end.get()) {
                                    TextCache.put(application, create(application, "a", type, BOUND), "live", "newer");
                                }
                            },
                            task -> new Thread(task).start());
                    try {
                        var _ = Backup.replace(operator, backup, entries -> {});
                    } finally {
                        end.set(true);
                        traffic.join();
                    }
                    assertRestored(operator);
                }
            }
        }
    }
}
