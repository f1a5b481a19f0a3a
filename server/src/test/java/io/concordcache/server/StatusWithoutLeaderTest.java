package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member that starts without a quorum has applied no log entries, so it does not know the cluster's feature level. */
@Timeout(60)
class StatusWithoutLeaderTest {
    private static String status(Member member, String format) {
        StringWriter out = new StringWriter();
        Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(new StringWriter()))
                .execute("status", "--servers", member.address(), "--output", format);
        return out.toString();
    }

    @Test
    void reportsTheFeatureLevelAsUnknownAndDoesNotAdviseFinalizing() throws Exception {
        List<Member> members = LocalCluster.freeMembers("a", "b", "c");
        String list = members.stream().map(Member::toString).collect(Collectors.joining(","));
        ServerSettings settings = ServerSettings.load(
                new SettingsLoader(Map.of(), Map.of()), null, Map.of("members", list, "member", "a"));
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        CompletableFuture<Void> start;

        try (ServerRuntime runtime = new ServerRuntime(AdminSettings.of(anyPort, null, null))) {
            start = CompletableFuture.runAsync(() -> runtime.start(settings), task -> new Thread(task).start());
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> runtime.adminUrl() != null
                            && status(members.get(0), "table").contains("feature-level"));

            assertThat(status(members.get(0), "table"))
                    .containsPattern("feature-level +unknown")
                    .doesNotContain("finalize");
            assertThat(status(members.get(0), "json")).contains("\"feature-level\": null", "\"features-off\": null");
            try (InputStream in =
                    URI.create(runtime.adminUrl() + "v1/status").toURL().openStream()) {
                assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("\"featureLevel\":null", "\"featuresOff\":[]");
            }
        }
        start.join();
    }

    @Test
    void doesNotAdviseFinalizingAtAnyTimeOfAFirstStart() throws Exception {
        List<Member> members = LocalCluster.freeMembers("a", "b", "c");
        FutureTask<LocalCluster> start = new FutureTask<>(() -> LocalCluster.start(members));
        new Thread(start).start();
        try {
            while (!start.isDone()) {
                assertThat(status(members.get(0), "table")).doesNotContain("finalize", "recover");
            }
        } finally {
            start.get().close();
        }
    }
}
