package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.ConcordRelease;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members, each with an admin port; a change through one is visible on all. */
@Timeout(240)
@Tag("slow")
class MembersIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<MemberStore> stores = new ArrayList<>();
    private final List<AdminServer> servers = new ArrayList<>();

    @AfterEach
    void end() {
        servers.forEach(AdminServer::close);
        stores.parallelStream().forEach(MemberStore::close);
    }

    private MemberStore member(Member member, List<Member> all, boolean join) {
        return MemberStore.start(MemberSettings.member(
                Durability.DISK, directory.resolve(member.id()), new ClusterSettings(member, all, join)));
    }

    private AdminPortFixture.Response call(int at, String method, String path, String body) throws Exception {
        return AdminPortFixture.send(
                client,
                HttpRequest.newBuilder(URI.create(servers.get(at).url() + path))
                        .timeout(Duration.ofSeconds(90))
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                body.isEmpty()
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofString(body))
                        .build());
    }

    private JsonObject json(int at, String path) throws Exception {
        return JsonParser.parseString(call(at, "GET", path, "").body()).getAsJsonObject();
    }

    @Test
    void transfersLeadershipAndChangesMembership() throws Exception {
        List<Member> members = LocalCluster.freeMembers(4);
        List<Member> first = members.subList(0, 3);
        stores.addAll(LocalCluster.together(first, each -> member(each, first, false)));
        for (MemberStore store : stores) {
            servers.add(AdminServer.start(store, AdminSettings.of(AdminPortFixture.anyPort(), null, null)));
        }
        String leader = json(0, "v1/status").get("leader").getAsString();
        String heir = leader.equals("m2") ? "m3" : "m2";
        await().atMost(PATIENCE)
                .until(() -> call(1, "POST", "v1/leader", "{\"member\":\"" + heir + "\"}")
                                .status()
                        == 200);
        await().atMost(PATIENCE).until(() -> heir.equals(leaderAt(0)) && heir.equals(leaderAt(2)));
        assertThat(call(0, "GET", "health/ready", "").status()).isEqualTo(200);
        assertThat(call(0, "GET", "metrics", "").body()).containsPattern("concord_raft_elections_total\\{[^}]*} [1-9]");

        stores.add(member(members.get(3), members, true));
        assertThat(call(0, "POST", "v1/members", "{\"member\":\"" + members.get(3) + "\"}")
                        .status())
                .isEqualTo(201);
        await().atMost(PATIENCE) // each member reports its own view
                .until(() -> json(1, "v1/members").getAsJsonArray("members").size() == 4);
        assertThat(call(2, "DELETE", "v1/members/m4", "").status()).isEqualTo(204);
        await().atMost(PATIENCE)
                .until(() -> json(0, "v1/members").getAsJsonArray("members").size() == 3);

        assertThat(call(0, "POST", "v1/caches", "{\"name\":\"orders\"}").status())
                .isEqualTo(201);
        assertThat(call(0, "PUT", "v1/caches/orders/entries/k", "\"shipped\"").status())
                .isBetween(200, 204);

        // Without the two others the survivor is not ready, and says why.
        servers.subList(1, 3).forEach(AdminServer::close);
        stores.subList(1, 4).parallelStream().forEach(MemberStore::close);
        await().atMost(PATIENCE).until(() -> call(0, "GET", "health/ready", "").status() == 503);
        JsonObject health = json(0, "health/ready");
        assertThat(health.get("quorum").getAsBoolean()).isFalse();
        assertThat(health.get("lastError").getAsString()).isNotBlank();
        assertThat(call(0, "GET", "health/live", "").status()).isEqualTo(200);
        assertThat(call(0, "GET", "metrics", "").body()).contains("concord_member_serving");

        // The survivor serves weak reads, reports its status, and recovers without a quorum.
        for (String read : List.of("entries/k?level=eventual", "entries/k?level=session", "entries?level=eventual")) {
            assertThat(call(0, "GET", "v1/caches/orders/" + read, "").body()).contains("shipped");
        }
        await().atMost(PATIENCE).until(() -> leaderAt(0).isEmpty());
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(call(0, "POST", "v1/recover", "{}").body()).contains("\"leader\":\"m1\""));
        await().atMost(PATIENCE).until(() -> call(0, "GET", "health/ready", "").status() == 200);
        assertThat(call(0, "POST", "v1/recover", "{}").status()).isEqualTo(409);
        assertThat(call(0, "POST", "v1/upgrade/finalize", "{}").body())
                .contains("\"featureLevel\":" + FeatureLevel.LATEST);
        assertThat(json(0, "v1/status").get("featuresOff").getAsJsonArray()).isEmpty();
        assertThat(call(0, "GET", "v1/status", "").body()).contains("\"release\":\"" + ConcordRelease.VERSION + "\"");
    }

    private String leaderAt(int at) throws Exception {
        var leader = json(at, "v1/status").get("leader");
        return leader.isJsonNull() ? "" : leader.getAsString();
    }
}
