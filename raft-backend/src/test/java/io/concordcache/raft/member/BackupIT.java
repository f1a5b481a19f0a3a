package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.backup.BackupException;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up running clusters and restores the backups. */
@Timeout(120)
@Tag("slow")
class BackupIT {
    private static final int ACCOUNTS = 200;
    private static final long SUM = 100L * ACCOUNTS;

    @TempDir
    Path temporary;

    private Path file() {
        return temporary.resolve("all.concord.gz");
    }

    private static Bytes account(int number) {
        return TextCache.bytes("account" + number);
    }

    private static Bytes amount(long amount) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(amount).array());
    }

    private static long amount(Entry entry) {
        return ByteBuffer.wrap(entry.value().unwrap()).getLong();
    }

    private static Command.Write put(long cache, Bytes key, Bytes value, Expiry expiry) {
        return new Command.Write(cache, key, Condition.ANY, new Mutation.Put(value, expiry));
    }

    private static long sum(CacheStore store, long cache) {
        List<Bytes> keys =
                IntStream.range(0, ACCOUNTS).mapToObj(BackupIT::account).toList();
        return store.getAll(cache, keys, ReadLevel.LINEARIZABLE).stream()
                .mapToLong(entry -> amount(Objects.requireNonNull(entry)))
                .sum();
    }

    private static long fill(CacheStore store) {
        long cache = TextCache.create(store);
        List<Command.Write> writes = new ArrayList<>();
        for (int i = 0; i < ACCOUNTS; i++) {
            writes.add(put(cache, account(i), amount(100), Expiry.ETERNAL));
        }
        var _ = store.executeAll(new Command.Batch(cache, writes));
        return cache;
    }

    /** Transfers amounts between pairs of accounts until stopped. Single-threaded, so the sum is constant. */
    private static Thread transfers(CacheStore store, long cache, AtomicBoolean end) {
        Thread thread = new Thread(() -> {
            Random random = new Random(1);
            while (!end.get()) {
                int from = random.nextInt(ACCOUNTS);
                int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
                List<Entry> two = store.getAll(cache, List.of(account(from), account(to)), ReadLevel.LINEARIZABLE);
                var _ = store.executeAll(new Command.Batch(
                        cache,
                        List.of(
                                put(cache, account(from), amount(amount(two.get(0)) - 1), Expiry.ETERNAL),
                                put(cache, account(to), amount(amount(two.get(1)) + 1), Expiry.ETERNAL))));
            }
        });
        thread.start();
        return thread;
    }

    @Test
    void aBackupDuringWritesIsConsistentAndRestoresIntoANewCluster() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            long cache = fill(cluster.follower());
            var _ = client.execute(put(cache, TextCache.bytes("short"), TextCache.bytes("v"), Expiry.after(3_600_000)));
            var _ = client.execute(put(cache, TextCache.bytes("gone"), TextCache.bytes("v"), Expiry.after(1)));
            AtomicBoolean end = new AtomicBoolean();
            Thread transfers = transfers(client, cache, end);
            try {
                for (CacheStore each : List.of(client, cluster.follower(), cluster.store(cluster.leader()))) {
                    Path file = temporary.resolve("backup-" + each.hashCode());
                    Backup.Contents contents = Backup.take(each, file, bytes -> {});
                    assertThat(contents.cluster()).isEqualTo("concord");
                    assertThat(contents.entries().get("c")).isBetween(ACCOUNTS + 1L, ACCOUNTS + 2L);
                    try (MemberStore other = MemberStore.start(MemberSettings.memory())) {
                        Backup.Restored restored = Backup.restore(other, file, entries -> {});
                        assertThat(restored.entries()).isEqualTo(ACCOUNTS + 1L);
                        long again = Objects.requireNonNull(other.cache("c")).id();
                        assertThat(sum(other, again)).isEqualTo(SUM);
                        Entry dying = other.get(again, TextCache.bytes("short"), ReadLevel.LINEARIZABLE);
                        assertThat(Objects.requireNonNull(dying).expiresAtMillis() - other.nowMillis())
                                .isBetween(1L, 3_600_000L);
                    }
                }
            } finally {
                end.set(true);
                transfers.join();
            }
            try (Stream<Path> left = Files.walk(cluster.directory("m1"))) {
                assertThat(left.map(path -> path.getFileName().toString()))
                        .noneMatch(name -> name.startsWith("concord.scratch-"));
            }
        }
    }

    @Test
    void aBackupHasAllAcknowledgedWrites() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore follower = cluster.follower();
            MemberStore leader = cluster.store(cluster.leader());
            long cache = TextCache.create(leader);
            for (int i = 0; i < 10; i++) {
                TextCache.put(leader, cache, "k" + i, "v");
                Path file = temporary.resolve("backup-" + i);
                assertThat(Backup.take(follower, file, bytes -> {}).entries()).containsEntry("c", i + 1L);
            }
        }
    }

    @Test
    void aCacheThatExistsIsNotTouched() throws Exception {
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            long cache = fill(store);
            Backup.Contents contents = Backup.take(store, file(), bytes -> {});
            var _ = store.execute(put(cache, account(0), amount(7), Expiry.ETERNAL));
            assertThatThrownBy(() -> Backup.restore(store, file(), entries -> {}))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("nothing was restored")
                    .hasMessageContaining("the cluster already has a cache 'c'");
            assertThat(amount(Objects.requireNonNull(store.get(cache, account(0), ReadLevel.LINEARIZABLE))))
                    .isEqualTo(7);
            assertThat(contents.totalEntries()).isEqualTo(ACCOUNTS);
            assertThatThrownBy(() -> Backup.take(store, file(), bytes -> {}))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("already exists");
        }
    }

    @Test
    void databaseCachesAreExcluded() throws Exception {
        try (MemberStore store = MemberStore.start(MemberSettings.memory());
                MemberStore other = MemberStore.start(MemberSettings.memory())) {
            long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("hibernate:Order")))
                    .afterVersion();
            var _ = store.execute(put(cache, account(0), amount(7), Expiry.ETERNAL));
            var _ = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("d")));
            var contents = Backup.take(store, file(), bytes -> {});
            assertThat(contents.entries()).containsOnlyKeys("d", "hibernate:Order");
            Backup.Restored restored = Backup.restore(other, file(), entries -> {});
            assertThat(restored).isEqualTo(new Backup.Restored(1, 0, 0, List.of("hibernate:Order"), 0));
            assertThat(other.cache("hibernate:Order")).isNull();
        }
    }

    @Test
    void anInvalidBackupIsRefusedWithoutSideEffects() throws Exception {
        try (MemberStore store = MemberStore.start(MemberSettings.memory());
                MemberStore other = MemberStore.start(MemberSettings.memory())) {
            long unused = fill(store);
            var contents = Backup.take(store, file(), bytes -> {});
            assertThat(contents.totalEntries()).isEqualTo(ACCOUNTS);
            byte[] whole = Files.readAllBytes(file());
            Path damaged = temporary.resolve("damaged");
            Random random = new Random(5);
            for (int i = 0; i < 300; i++) {
                byte[] bytes = whole.clone();
                if (i % 2 == 0) {
                    bytes[10 + random.nextInt(bytes.length - 10)] ^= (byte) (1 << random.nextInt(8));
                    if (holdsTheSame(bytes, whole)) {
                        continue;
                    }
                } else {
                    bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
                }
                Files.write(damaged, bytes);
                assertRefused(other, damaged);
            }
            Files.writeString(damaged, "something else");
            assertRefused(other, damaged);
            Files.write(damaged, zipped("something else, zipped".getBytes(java.nio.charset.StandardCharsets.UTF_8)));
            assertRefused(other, damaged);
            assertRefused(other, temporary.resolve("none"));
            assertRefused(other, temporary);
            assertThat(other.caches()).isEmpty();
        }
    }

    @Test
    void namesInABackupAreNotTreatedAsPaths() throws Exception {
        List<String> names = List.of("../../etc/x", "/etc/y", "a/../b", "C:\\z");
        try (MemberStore store = MemberStore.start(MemberSettings.memory());
                MemberStore other = MemberStore.start(MemberSettings.memory())) {
            for (String name : names) {
                long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named(name)))
                        .afterVersion();
                var _ = store.execute(put(cache, account(0), amount(7), Expiry.ETERNAL));
            }
            var contents = Backup.take(store, file(), bytes -> {});
            Backup.Restored restored = Backup.restore(other, file(), entries -> {});
            assertThat(restored.entries()).isEqualTo(names.size());
            assertThat(other.caches().stream().map(info -> info.definition().name()))
                    .containsExactlyInAnyOrderElementsOf(names);
            assertThat(contents.entries()).containsOnlyKeys(names);
            assertThat(directory(temporary)).containsExactly(file());
        }
    }

    private static List<Path> directory(Path path) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            return all.filter(each -> !each.equals(path)).toList();
        }
    }

    @Test
    void aBackupIsNotWrittenThroughLinks() throws Exception {
        Path others = Files.writeString(temporary.resolve("others"), "not ours");
        Path nowhere = temporary.resolve("nowhere");
        Path part = Files.createSymbolicLink(temporary.resolve("all.concord.gz.part"), others);
        Files.createSymbolicLink(file(), nowhere);
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            long unused = fill(store);
            assertThatThrownBy(() -> Backup.take(store, file(), bytes -> {})).hasMessageContaining("already exists");
            Files.delete(file());
            Backup.Contents contents = Backup.take(store, file(), bytes -> {});
            assertThat(Backup.check(file())).isEqualTo(contents);
        }
        assertThat(others).hasContent("not ours");
        assertThat(directory(temporary)).containsExactlyInAnyOrder(others, part, file());
    }

    /** gzip ignores a few bits, such as the padding of its last byte before the checksum. */
    private static boolean holdsTheSame(byte[] zipped, byte[] others) {
        try {
            return Arrays.equals(unzipped(zipped), unzipped(others));
        } catch (IOException e) {
            return false;
        }
    }

    private static byte[] unzipped(byte[] bytes) throws IOException {
        try (GZIPInputStream zip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            return zip.readAllBytes();
        }
    }

    private static byte[] zipped(byte[] bytes) throws IOException {
        var out = new java.io.ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(out)) {
            zip.write(bytes);
        }
        return out.toByteArray();
    }

    private static void assertRefused(CacheStore store, Path file) {
        assertThatThrownBy(() -> Backup.restore(store, file, entries -> {}))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining(file.toString())
                .message()
                .hasLineCount(1);
    }
}
