package io.concordcache.server.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command line that reaches only a mapped port of the home shard. */
@Tag("system")
@Tag("long")
class ShardRelayIT extends ClusterFixture {
    private static final int ENTRIES = 200;

    private static Launcher.Result outside(TcpProxy port, String line) {
        return Launcher.run(List.of((line + " --timeout 15s --cluster-name " + TcpProxy.CLIENT_CLUSTER + " --servers "
                        + port.address().address())
                .split(" ")));
    }

    @Test
    void isServedThroughItAndCannotDeclareAHealthyShardLost() throws IOException {
        String listening = FreePorts.address();
        ServerProcess home = define("a", Durability.DISK, "").get("a");
        ServerProcess b = define("b", Durability.DISK, "--listen " + listening).get("b");
        try (TcpProxy firewall = new TcpProxy(Member.parse(b.address()).port(), Member.parse(listening));
                TcpProxy mapped = new TcpProxy(Member.parse(home.address()))) {
            firewall.blockClients();
            ServerCluster.startAll(List.of(home, b));
            home.concord("shards add b " + b.address()).succeeded();
            Path entries = Files.write(
                    temporary.resolve("orders.jsonl"),
                    IntStream.range(0, ENTRIES)
                            .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"v\"}")
                            .toList());
            outside(mapped, "cache create orders --partitioned").succeeded();
            outside(mapped, "import orders " + entries).succeeded();

            assertThat(outside(mapped, "status").succeeded()).containsPattern(b.address() + " +leader");
            assertThat(outside(mapped, "shards list").succeeded())
                    .containsPattern("b +active +" + b.address() + " +8\\d{3}");
            assertThat(outside(mapped, "backup " + temporary.resolve("backup.gz"))
                            .succeeded())
                    .containsPattern("orders +" + ENTRIES);
            assertThat(outside(mapped, "shards remove b --lost --yes").failed()).contains("not lost");
            Path exported = temporary.resolve("export.jsonl");
            outside(mapped, "export orders " + exported).succeeded();
            assertThat(Files.readAllLines(exported)).hasSize(ENTRIES);

            b.kill();
            ServerProcess.await()
                    .untilAsserted(() -> assertThat(home.http().ready().body()).contains("shard 'b'"));
            assertThat(home.http().ready().code()).isEqualTo(200);
        }
    }
}
