package io.concordcache.server.runbook;

import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts that are slow, that fail, that happen under load, or at new addresses. */
@Tag("system")
@Tag("long")
class StartsIT extends ClusterFixture {
    /** Puts a named pipe in place of a server's vote file, so that its start blocks when it reads the file. */
    private static final class BlockedStart {
        private final Path file;
        private final byte[] content;
        private OutputStream pipe;

        BlockedStart(ServerProcess server) throws Exception {
            file = server.files("raft-meta").get(0);
            content = Files.readAllBytes(file);
            createPipe();
            server.start();
            awaitReader();
        }

        private void createPipe() throws IOException {
            Files.delete(file);
            Commands.run("mkfifo", file.toString());
        }

        private void awaitReader() throws Exception {
            FutureTask<OutputStream> opened = new FutureTask<>(() -> Files.newOutputStream(file));
            StoreThreads.daemon("pipe").newThread(opened).start();
            pipe = opened.get(90, TimeUnit.SECONDS);
        }

        private void feed() throws IOException {
            pipe.write(content);
            pipe.close();
        }

        /** The startup checks read the file first, and Ratis next. */
        void passChecks() throws Exception {
            createPipe();
            feed();
            awaitReader();
        }

        void release() throws IOException {
            Files.delete(file);
            Files.write(file, content);
            feed();
        }
    }

    private static int port(String address) {
        return Member.parse(address).port();
    }

    @Test
    void aPortThatIsTakenDuringTheStartIsNoReasonToGiveUpTheDirectory() throws Exception {
        ServerProcess a = bootstrap("a", Durability.DISK, "").get("a");
        a.kill();
        BlockedStart start = new BlockedStart(a);
        start.passChecks();

        try (ServerSocket taken = new ServerSocket(port(a.address()), 1, InetAddress.getLoopbackAddress())) {
            start.release();
            await().until(() -> !a.isAlive());
            assertThat(a.log())
                    .contains("cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .doesNotContain("the directory");
        }
        a.start().assertReads("k", "old");
    }

    @Test
    void aSlowStartReportsProgressAndPreventsARecovery() throws Exception {
        ServerCluster cluster = bootstrap("a b c", Durability.DISK, "");
        cluster.seeds().forEach(ServerProcess::kill);
        ServerProcess a = cluster.get("a");
        BlockedStart b = new BlockedStart(cluster.get("b"));
        BlockedStart c = new BlockedStart(cluster.get("c"));

        a.start().awaitNotReady("b, c. are starting");
        await().untilAsserted(() -> assertThat(cluster.get("b").log()).containsPattern("still starting.*loading"));
        await().untilAsserted(() -> assertThat(a.log()).contains("are starting"));
        assertThat(a.concord("members recover --yes").failed()).contains("are starting");
        b.release();
        c.release();

        cluster.assertOneCluster("k", "old");
        cluster.seeds().forEach(server -> assertThat(server.log()).doesNotContain("members recover"));
    }

    /** A link of 1.5 MB/s stands for the slow disk. The data is 16 MB, and the writes are up to 0.8 MB/s. */
    @Test
    @SuppressWarnings("try") // the proxy only has to run
    void anEmptyMemberCatchesUpUnderLoadWithOneSnapshot() throws IOException {
        ServerCluster cluster = bootstrap("a b c", Durability.DISK, "--snapshot-entries 50");
        ServerProcess a = cluster.get("a");
        ServerProcess c = cluster.get("c");
        c.stop();
        c.deleteDirectory();
        String value = "x".repeat(80_000);
        for (int i = 0; i < 200; i++) {
            a.write("k" + i, value);
        }
        String listen = FreePorts.address();
        c.addOptions("--listen", listen);

        try (TcpProxy link = TcpProxy.throttled(port(c.address()), port(listen))) {
            c.start();
            await().atMost(Duration.ofSeconds(120)).until(() -> {
                a.write("k0", value);
                return c.log().contains("Concord started");
            });

            assertThat(c.log()).containsOnlyOnce("replaced by a snapshot");
            cluster.assertOneCluster("k", "old");
        }
    }

    @Test
    void aSoleServerThatIsNamedByItsAddressMovesUnderThatName() {
        ServerCluster cluster = define("a", Durability.DISK, "");
        ServerProcess a = cluster.get("a");
        String old = a.address();
        a.configure(List.of("--listen", old, "--directory", a.directory().toString()));
        cluster.bootstrap();
        a.stop();
        a.moveToNewAddress();
        assertThat(a.failToStart()).contains(old + "=" + a.address());

        a.replaceOption(a.address(), old + "=" + a.address());
        a.start();

        cluster.assertOneCluster("k", "old");
        assertThat(a.concord("cache list").succeeded()).contains(ServerProcess.CACHE);
    }

    private static String list(ServerCluster cluster) {
        return cluster.seeds().stream().map(ServerProcess::member).collect(Collectors.joining(","));
    }

    private static void move(ServerCluster cluster, ServerProcess server) {
        String before = list(cluster);
        server.moveToNewAddress();
        cluster.seeds().forEach(each -> each.replaceOption(before, list(cluster)));
    }

    @ParameterizedTest(name = "moves with [{0}]")
    @ValueSource(strings = {"", THREE_VOTERS})
    void oneMemberMovesByItselfAndAllWithARecovery(String options) {
        ServerCluster cluster = bootstrap("a b c", Durability.DISK, options);
        ServerProcess c = cluster.get("c");
        c.stop();
        move(cluster, c);
        c.start();
        cluster.assertOneCluster("k", "old");

        c.write("k", "new");
        cluster.seeds().forEach(ServerProcess::kill);
        cluster.seeds().forEach(server -> move(cluster, server));
        cluster.seeds().forEach(ServerProcess::start);
        cluster.seeds().forEach(server -> server.awaitNotReady("concord members recover"));
        assertThat(c.concord("members recover --dry-run").succeeded()).contains("no acknowledged write is lost");
        c.concord("members recover --yes").succeeded();

        cluster.assertOneCluster("k", "new");
    }
}
