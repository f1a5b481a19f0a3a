package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.log.LogFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member with a real small heap loads snapshots of 75 MB. */
@Tag("long")
@Timeout(300)
@DisabledOnOs(OS.WINDOWS)
class LargeSnapshotIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int VALUE_BYTES = 4096;
    private static final int BATCH = 100;

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private long cache;
    private Process child;

    @BeforeEach
    void fillWithoutTheThirdMember() throws Exception {
        cluster = LocalCluster.start(3);
        cache = TextCache.create(cluster.store("m3"));
        cluster.stop("m3");
        write(SmallHeapMember.ENTRIES, "a");
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (child != null) {
            child.destroyForcibly().waitFor();
        }
        cluster.close();
    }

    /** Writes this many entries, and purges most of their log. */
    private void write(int entries, String letter) {
        MemberStore leader = cluster.store(cluster.leader());
        Mutation put = new Mutation.Put(TextCache.bytes(letter.repeat(VALUE_BYTES)), Expiry.BY_RULE);
        for (int from = 0; from < entries; from += BATCH) {
            var _ = leader.executeAll(new Command.Batch(
                    cache,
                    IntStream.range(from, from + BATCH)
                            .mapToObj(i -> new Command.Write(cache, TextCache.bytes("k" + i), Condition.ANY, put))
                            .toList()));
        }
        long written = leader.stateMachine().applied().get();
        for (String id : List.of("m1", "m2")) {
            cluster.store(id).components().snapshots.requestSnapshot();
            Path log =
                    RatisMember.groupDirectory(cluster.directory(id), "concord").resolve("current");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> LogFiles.first(log, -1) > written - 20);
        }
    }

    private void startChild(String heap) throws IOException {
        List<String> command = Jvm.command(
                "-Xmx" + heap,
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                SmallHeapMember.class.getName(),
                cluster.directory("m3").toString());
        cluster.members().forEach(member -> command.add(String.valueOf(member.port())));
        child = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    private void awaitOutput(String text) throws IOException {
        await().atMost(PATIENCE).until(() -> output().contains(text) || !child.isAlive());
        assertThat(output()).doesNotContain("OutOfMemoryError", "WRONG").contains(text);
    }

    private void ask(String command, String answer) throws IOException {
        child.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
        child.getOutputStream().flush();
        awaitOutput(answer);
    }

    private void signal(String name) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + child.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void aStateOfHalfTheHeapIsReplacedAndReloadedWhileItIsRead() throws Exception {
        startChild("150m");
        awaitOutput("serving\n");
        signal("STOP");
        write(SmallHeapMember.ENTRIES * 2 / 3, "b");
        signal("CONT");
        awaitOutput("\nreplaced\n");
        ask("read", "read b");
        ask("iterate", "iteration failed");
        ask("restart", "restarted\n");
    }

    @Test
    void aSnapshotThatCannotFitNamesTheRemedy() throws Exception {
        startChild("64m");
        awaitOutput("raise -Xmx");
        await().atMost(PATIENCE).until(() -> !child.isAlive());
        startChild("64m"); // now it is in the directory
        awaitOutput("raise -Xmx");
    }
}
