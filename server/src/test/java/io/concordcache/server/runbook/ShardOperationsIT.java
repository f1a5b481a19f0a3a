package io.concordcache.server.runbook;

import static io.concordcache.server.runbook.Runbook.quoted;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.Durability;
import io.concordcache.server.InProcessCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The runbook's procedures for shards, each of which is one server process. */
@Tag("system")
@Tag("long")
class ShardOperationsIT extends ClusterFixture {
    private static final int ENTRIES = 200;

    private ServerProcess start(String name, String options) {
        return define(name, Durability.DISK, options).get(name).start();
    }

    private static InProcessCommand concord(ServerProcess server, String line) {
        return InProcessCommand.run(line + " --servers " + server.address());
    }

    private static String succeed(ServerProcess server, String line) {
        return concord(server, line).exitedWith(0);
    }

    private static String fail(ServerProcess server, String line) {
        return concord(server, line).exitedWith(1);
    }

    private void fill(ServerProcess home, int valueLength) throws IOException {
        List<String> lines = IntStream.range(0, ENTRIES)
                .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"" + "v".repeat(valueLength) + "\"}")
                .toList();
        Path file = Files.write(temporary.resolve("orders.jsonl"), lines);
        succeed(home, "cache create orders --partitioned");
        succeed(home, "import orders " + file);
    }

    /** Reads every entry. */
    private int count(ServerProcess home) throws IOException {
        Path file = temporary.resolve("export.jsonl");
        Files.deleteIfExists(file);
        succeed(home, "export orders " + file);
        return Files.readAllLines(file).size();
    }

    @Test
    @Covers({
        "Adding a shard",
        "Removing a shard",
        "Backing up partitioned caches",
        "\"belong to another cluster\"",
        "\"is the last one\"",
        "\"these servers are an added shard\""
    })
    void addsBacksUpAndRemoves() throws IOException {
        ServerProcess home = start("a", "");
        ServerProcess second = start("b", "");
        ServerProcess other = start("c", "");
        List.of(home, second, other).forEach(ServerProcess::awaitReady);
        fill(home, 10);
        assertThat(fail(home, "shards remove home")).contains(quoted("is the last one"));

        assertThat(succeed(home, "shards add s2 " + second.address()))
                .containsPattern("s2 active " + second.address() + " 8\\d{3} \\d+ \\d+ [\\d.]+% -")
                .contains("balanced true");
        succeed(home, "shards add s2 " + second.address());
        assertThat(succeed(home, "shards list --output json")).contains("\"shard\": \"home\"", "\"shard\": \"s2\"");
        assertThat(succeed(home, "status")).contains("shard home", "shard s2", "b " + second.address() + " leader");
        assertThat(succeed(home, "cache list")).contains("orders " + ENTRIES + " unlimited unlimited true");
        assertThat(succeed(second, "members list")).contains(second.address());
        succeed(second, "snapshot");
        succeed(second, "leader transfer b");
        succeed(second, "upgrade finalize --yes");

        Path backup = temporary.resolve("backup.gz");
        assertThat(fail(second, "shards list")).contains(quoted("these servers are an added shard"));
        assertThat(fail(second, "backup " + backup)).contains("these servers are an added shard");
        assertThat(succeed(home, "backup " + backup)).contains("orders " + ENTRIES);
        succeed(other, "restore " + backup);
        assertThat(succeed(other, "cache describe orders")).contains("partitioned true");
        assertThat(count(other)).isEqualTo(ENTRIES);

        assertThat(fail(home, "shards add s3 " + other.address())).contains(quoted("hold caches of their own"));
        assertThat(fail(other, "shards add s3 " + second.address())).contains(quoted("belong to another cluster"));
        assertThat(fail(home, "shards remove home")).contains(quoted("holds the ordinary caches"));
        assertThat(fail(home, "shards remove s2 --lost --yes")).contains("it is not lost");

        assertThat(succeed(home, "shards remove s2"))
                .contains(" 16384 " + ENTRIES)
                .doesNotContain("s2");
        second.kill();
        assertThat(count(home)).isEqualTo(ENTRIES);
        assertThat(concord(home, "shards remove s2").exitedWith(3)).contains("there is no shard 's2'");
    }

    @Test
    @Covers({"Resuming a change", "\"no progress\"", "\"another change is in progress\""})
    void resumesAfterAFullTargetAndARestart() throws IOException {
        ServerProcess home = start("a", "");
        ServerProcess small = start("b", "--memory-max 8MB");
        List.of(home, small).forEach(ServerProcess::awaitReady);
        fill(home, 100_000);

        assertThat(succeed(home, "shards add s2 " + small.address() + " --no-wait"))
                .contains("s2 joining");
        await().until(() -> succeed(home, "shards list").contains("memory.max"));
        assertThat(fail(home, "shards add s2 " + small.address() + " --stall-timeout 1s"))
                .contains(quoted("no progress"), "shard 's2'", "memory.max", "concord shards rebalance");
        assertThat(fail(home, "shards add s3 " + home.address())).contains(quoted("another change is in progress"));
        assertThat(count(home)).isEqualTo(ENTRIES);
        assertThat(succeed(home, "shards list")).contains("memory.max");

        home.kill();
        small.kill();
        small.replaceOption("8MB", "80MB");
        ServerCluster.startAll(List.of(home, small));
        assertThat(succeed(home, "shards rebalance")).contains("s2 active", "balanced true");
        assertThat(count(home)).isEqualTo(ENTRIES);
    }

    @Test
    @Covers({"When a shard is down", "When a shard is lost"})
    void survivesAnOutageAndALoss() throws IOException {
        ServerProcess home = start("a", "");
        ServerProcess second = start("b", "");
        List.of(home, second).forEach(ServerProcess::awaitReady);
        succeed(home, "shards add s2 " + second.address());
        fill(home, 10);
        succeed(home, "shards rebalance");
        Path backup = temporary.resolve("backup.gz");

        second.kill();
        assertThat(fail(home, "status --timeout 1s")).contains("shard 's2'", second.address() + " unreachable");
        assertThat(succeed(home, "shards list --timeout 1s"))
                .contains("s2 active " + second.address() + " - - - - unreachable");
        assertThat(succeed(home, "cache list --timeout 1s")).contains("orders - ", "shard 's2'");
        assertThat(fail(home, "backup " + backup + " --timeout 1s")).contains("backup failed", "'s2'");
        assertThat(backup).doesNotExist();
        Path export = temporary.resolve("partial.jsonl");
        assertThat(fail(home, "export orders " + export + " --timeout 1s")).contains("shard 's2'");
        assertThat(export).doesNotExist();
        second.start().awaitReady();
        succeed(home, "shards rebalance"); // waits until the restarted shard is confirmed
        assertThat(succeed(home, "backup " + backup)).contains("orders " + ENTRIES);

        second.kill();
        second.deleteDirectory();
        second.start().awaitReady();
        await().until(() -> succeed(home, "shards list").contains("concord shards repair"));
        assertThat(succeed(home, "status")).contains("the shard 's2' lost data");
        assertThat(fail(home, "shards repair")).contains("--yes");
        assertThat(succeed(home, "shards repair --yes")).contains("lose the entries of");
        assertThat(count(home)).isBetween(1, ENTRIES - 1);
        succeed(home, "restore " + backup + " --replace");
        assertThat(count(home)).isEqualTo(ENTRIES);

        second.kill();
        assertThat(fail(home, "shards remove s2 --lost")).contains("--yes");
        assertThat(succeed(home, "shards remove s2 --lost --yes --timeout 1s")).contains(" 16384 ", "balanced true");
        assertThat(count(home)).isBetween(1, ENTRIES - 1);
    }
}
