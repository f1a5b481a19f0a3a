package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.ConcordRelease;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands that an operator needs after two of three members are lost. */
@Tag("slow")
@Timeout(120)
class CommandsWithoutQuorumTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String line) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(line.split(" "));
    }

    @Test
    void statusAndRecoverFindTheSurvivorInAListOfServers() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String all = " --servers "
                    + cluster.members().stream().map(Member::address).collect(Collectors.joining(","));
            assertThat(run("status --servers " + cluster.members().get(1).address()))
                    .isZero();
            assertThat(out.toString()).containsPattern("reported-by +m2");
            await().untilAsserted(() -> {
                assertThat(run("status" + all)).isZero();
                assertThat(out.toString()).contains(ConcordRelease.VERSION + " (m1, m2, m3)");
            });
            assertThat(run("cache create orders" + all)).isZero();
            assertThat(run("members recover --yes" + all)).isEqualTo(1);
            await().until(() -> cluster.store("m3").cache("orders") != null);
            cluster.stop("m1");
            cluster.stop("m2");

            await().atMost(Duration.ofSeconds(30)).until(() -> run("status" + all) == 1);
            assertThat(out.toString()).containsPattern("m1 .* unreachable").containsPattern("reported-by +m3");
            assertThat(out.toString()).contains(ConcordRelease.VERSION + " (m3), unknown (m1, m2)");
            assertThat(err.toString()).startsWith("concord: no leader is known").hasLineCount(1);
            assertThat(run("members list" + all)).isZero();
            assertThat(run("snapshot m3" + all)).as("%s", err).isZero();

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(run("members recover --yes" + all))
                            .as("%s", err)
                            .isZero());
            assertThat(out.toString()).containsPattern("leader +m3");
            assertThat(run("put orders k v" + all)).as("%s", err).isZero();
        }
    }
}
