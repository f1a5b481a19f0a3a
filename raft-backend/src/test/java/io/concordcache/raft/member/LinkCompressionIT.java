package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compression of the links between members. */
@Timeout(120)
@Tag("slow")
class LinkCompressionIT {
    @TempDir
    Path temporary;

    private static String value(int number) {
        return ("{\"order\":" + number + ",\"customer\":\"anna\",\"lines\":[")
                + "{\"article\":17,\"count\":2,\"price\":\"9.99\"},".repeat(300) + "]}";
    }

    @ParameterizedTest
    @EnumSource(names = {"LZ4", "ZSTD"})
    void writesAreReplicatedInFewerBytes(Compression how) throws Exception {
        List<Member> ports = LocalCluster.freeMembers("m1", "m2", "m3", "l1", "l2", "l3");
        try (TcpProxy one = TcpProxy.forMember(ports, 0);
                TcpProxy two = TcpProxy.forMember(ports, 1);
                TcpProxy three = TcpProxy.forMember(ports, 2);
                LocalCluster cluster = LocalCluster.start(
                        ports.subList(0, 3),
                        settings -> RecordCopier.with(
                                TcpProxy.behindProxy(settings, ports), Map.of("linkCompression", how)))) {
            long cache = TextCache.create(cluster.follower());
            List<MemberStore> all = List.of(cluster.store("m1"), cluster.store("m2"), cluster.store("m3"));
            for (int i = 0; i < 120; i++) {
                TextCache.put(all.get(i % 3), cache, "k" + i, value(i));
                assertThat(TextCache.get(all.get((i + 1) % 3), cache, "k" + i, ReadLevel.LINEARIZABLE))
                        .isEqualTo(value(i));
            }
            // Uncompressed, the forwarded writes alone would take 1 MB, and the replication to each follower 1.5 MB.
            assertThat(one.forwardedBytes() + two.forwardedBytes() + three.forwardedBytes())
                    .isBetween(1L, 900_000L);
        }
    }

    /** A member in its own process, without one of the libraries; writes and reads on command. */
    static final class MemberWithoutLibrary {
        public static void main(String[] args) throws IOException {
            List<Member> members =
                    Arrays.stream(args[0].split(",")).map(Member::parse).toList();
            Compression how = Compression.valueOf(args[3]);
            try (MemberStore store = MemberStore.start(RecordCopier.with(
                    MemberSettings.member(
                            Durability.DISK,
                            Path.of(args[2]),
                            new ClusterSettings(member(members, args[1]), members, false)),
                    Map.of("linkCompression", how)))) {
                System.out.println("up");
                var _ = System.in.read();
                long cache = Objects.requireNonNull(store.cache("c")).id();
                System.out.println(TextCache.get(store, cache, "k", ReadLevel.LINEARIZABLE));
                var _ = System.in.read();
            }
        }

        private static Member member(List<Member> members, String id) {
            return members.stream()
                    .filter(each -> each.id().equals(id))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Process start(List<Member> members, String id, Compression how, String... missing) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each ->
                        Stream.of(missing).noneMatch(Path.of(each).getFileName().toString()::contains))
                .collect(Collectors.joining(File.pathSeparator));
        return new ProcessBuilder(Jvm.command(
                        "-Xmx256m",
                        "-cp",
                        classPath,
                        MemberWithoutLibrary.class.getName(),
                        members.stream().map(Member::toString).collect(Collectors.joining(",")),
                        id,
                        temporary.resolve(id).toString(),
                        how.name()))
                .redirectError(temporary.resolve(id + ".log").toFile())
                .start();
    }

    @Test
    void aMemberWithoutTheLibraryTakesPartUncompressed() throws Exception {
        List<Member> members = LocalCluster.freeMembers("m1", "m2", "m3");
        Process without = start(members, "m3", Compression.OFF, "lz4");
        List<CompletableFuture<MemberStore>> starting = Stream.of("m1", "m2")
                .map(id -> RecordCopier.with(
                        MemberSettings.member(
                                Durability.DISK,
                                temporary.resolve(id),
                                new ClusterSettings(MemberWithoutLibrary.member(members, id), members, false)),
                        Map.of("linkCompression", Compression.LZ4)))
                .map(settings -> CompletableFuture.supplyAsync(
                        () -> MemberStore.start(settings), task -> new Thread(task).start()))
                .toList();
        List<MemberStore> stores =
                starting.stream().map(CompletableFuture::join).toList();
        try (BufferedReader says = without.inputReader(StandardCharsets.UTF_8);
                PrintWriter to = new PrintWriter(without.outputWriter(StandardCharsets.UTF_8), true)) {
            assertThat(says.readLine()).isEqualTo("up");
            long cache = TextCache.create(stores.get(0));
            for (MemberStore store : stores) {
                TextCache.put(store, cache, "k", value(7));
            }
            to.println();
            assertThat(says.readLine()).isEqualTo(value(7));
        } finally {
            stores.forEach(MemberStore::close);
            without.destroyForcibly();
            assertThat(without.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aMemberConfiguredToCompressDoesNotStartWithoutTheLibrary() throws Exception {
        Process without = start(LocalCluster.freeMembers("m1", "m2", "m3"), "m1", Compression.ZSTD, "zstd");
        try {
            assertThat(without.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(temporary.resolve("m1.log")))
                    .contains("StartException", "link compression is not available", "com.github.luben:zstd-jni");
        } finally {
            without.destroyForcibly();
        }
    }
}
