package io.concordcache.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreHolder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Traces across three members and a client, each with its own OpenTelemetry instance, as separate processes would have.
 */
@Timeout(600)
@Tag("slow")
class ClusterTracingIT {
    @TempDir
    static Path directory;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();
    /** Three members, and "client". */
    private static final Map<String, Process> PROCESSES = new TreeMap<>();

    private record Process(CacheManager manager, ConcordCache<String, String> cache, SpanRecorder recorded) {}

    @BeforeAll
    static void start() {
        List<Member> members = LocalCluster.freeMembers(3);
        // Without leases, so that each linearizable read needs a request.
        List<CacheManager> managers = LocalCluster.openMembers(
                members,
                member -> "read-lease=off&operation-timeout=20s&durability=disk&directory="
                        + directory.resolve(member.id()),
                uri -> PROVIDER.getCacheManager(uri, null));
        for (int i = 0; i < members.size(); i++) {
            PROCESSES.put(members.get(i).id(), process(managers.get(i)));
        }
        PROCESSES.put(
                "client",
                process(PROVIDER.getCacheManager(URI.create("concord://" + LocalCluster.serverList(members)), null)));
    }

    private static String leader() {
        String leader =
                PROCESSES.get("m1").manager.unwrap(ClusterAdmin.class).status().leader();
        assertThat(leader).isNotNull();
        return leader;
    }

    @SuppressWarnings("unchecked")
    private static Process process(CacheManager manager) {
        SpanRecorder recorded = SpanRecorder.all();
        manager.unwrap(StoreHolder.class).store().trace(recorded.tracing());
        ConcordCache<String, String> cache = manager.createCache(
                        "orders", new MutableConfiguration<String, String>().setTypes(String.class, String.class))
                .unwrap(ConcordCache.class);
        return new Process(manager, cache, recorded);
    }

    @AfterAll
    static void stop() {
        PROVIDER.close();
        PROCESSES.values().forEach(process -> process.recorded.close());
    }

    /** Retries if leadership changed meanwhile, or the machine was so slow that a request was repeated. */
    private static void eventually(ThrowingRunnable attempt) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            PROCESSES.values().forEach(process -> process.recorded.forget());
            attempt.run();
        });
    }

    private static Process follower() {
        String leader = leader();
        return PROCESSES.entrySet().stream()
                .filter(process ->
                        !process.getKey().equals(leader) && !process.getKey().equals("client"))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    private static void assertChild(SpanData child, SpanData parent) {
        assertThat(child.getTraceId()).isEqualTo(parent.getTraceId());
        assertThat(child.getParentSpanId()).isEqualTo(parent.getSpanId());
    }

    /** The leader's append span belongs to the other process's call. */
    private static void assertAppendedFor(Process caller) {
        SpanData put = caller.recorded.one("cache.put");
        SpanData commit = caller.recorded.one("concord.commit");
        SpanData request = caller.recorded.one("concord.append");
        SpanData appended = PROCESSES.get(leader()).recorded.one("concord.append");
        assertChild(commit, put);
        assertChild(request, commit);
        assertChild(appended, request);
        assertThat(request.getKind()).isEqualTo(SpanKind.CLIENT);
        assertThat(request.getAttributes().get(ConcordTracing.SERVER_ADDRESS)).isEqualTo("127.0.0.1");
        assertThat(request.getAttributes().get(ConcordTracing.SERVER_PORT)).isPositive();
        assertThat(appended.getKind()).isEqualTo(SpanKind.SERVER);
        assertThat(appended.getParentSpanContext().isRemote()).isTrue();
        assertThat(appended.getAttributes().get(OpenSpan.COMMANDS)).isEqualTo(1);
        assertThat(appended.getAttributes().get(OpenSpan.LOG_INDEX))
                .isPositive()
                .isEqualTo(commit.getAttributes().get(OpenSpan.LOG_INDEX));
    }

    @Test
    void aClientWriteTraceContinuesOnTheLeader() {
        eventually(() -> {
            Process client = PROCESSES.get("client");
            client.cache.put("a", "1");
            assertAppendedFor(client);
            PROCESSES.forEach((id, process) -> {
                if (!id.equals("client") && !id.equals(leader())) {
                    assertThat(process.recorded.spans()).as(id).isEmpty();
                }
            });
        });
    }

    @Test
    void aFollowerWriteTraceContinuesOnTheLeader() {
        eventually(() -> {
            Process follower = follower();
            follower.cache.put("b", "1");
            assertAppendedFor(follower);
        });
    }

    @Test
    void aLeaderWriteHasNoRequestSpan() {
        eventually(() -> {
            Process leads = PROCESSES.get(leader());
            leads.cache.put("c", "1");
            assertChild(leads.recorded.one("concord.commit"), leads.recorded.one("cache.put"));
            assertThat(leads.recorded.spans()).hasSize(2);
        });
    }

    @Test
    void aReadOfAClientWaitsForTheBarrierOfAMember() {
        eventually(() -> {
            Process client = PROCESSES.get("client");
            assertThat(client.cache.get("nothing")).isNull();
            SpanData get = client.recorded.one("cache.get");
            SpanData request = client.recorded.one("concord.read");
            assertChild(request, get);
            assertThat(get.getAttributes().get(ConcordTracing.HIT)).isFalse();
            List<Process> asked = PROCESSES.entrySet().stream()
                    .filter(process -> !process.getKey().equals("client"))
                    .map(Map.Entry::getValue)
                    .filter(process -> !process.recorded.named("concord.read").isEmpty())
                    .toList();
            assertThat(asked).hasSize(1);
            SpanData served = asked.get(0).recorded.one("concord.read");
            assertChild(served, request);
            assertThat(asked.get(0).recorded.named("concord.barrier"))
                    .isNotEmpty()
                    .allSatisfy(barrier -> assertChild(barrier, served));
        });
    }

    @Test
    void aNearCacheHitIsNotTraced() {
        Process client = PROCESSES.get("client");
        client.cache.put("e", "1");
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            long before = client.cache.nearCacheStatistics().copyHits();
            client.recorded.forget();
            assertThat(client.cache.get("e", ReadLevel.SESSION)).isEqualTo("1");
            return client.cache.nearCacheStatistics().copyHits() == before + 1;
        });
        assertThat(client.recorded.spans()).isEmpty();
    }

    @Test
    void aReadOfAMemberWithoutALeaseWaitsForTheBarrier() {
        eventually(() -> {
            Process follower = follower();
            follower.cache.put("d", "1");
            follower.recorded.forget();
            assertThat(follower.cache.get("d", ReadLevel.EVENTUAL)).isEqualTo("1");
            assertThat(follower.recorded.named("concord.barrier")).isEmpty();
            follower.recorded.forget();
            assertThat(follower.cache.get("d")).isEqualTo("1");
            assertChild(follower.recorded.one("concord.barrier"), follower.recorded.one("cache.get"));
        });
    }

    @Test
    void untracedCallsJoinNoTrace() {
        eventually(() -> {
            for (Process process : PROCESSES.values()) {
                assertThat(process.manager.unwrap(ClusterAdmin.class).status().members())
                        .hasSize(3);
                assertThat(process.manager.unwrap(StoreHolder.class).store().cache("orders"))
                        .isNotNull();
            }
            assertThat(PROCESSES.values())
                    .allMatch(process -> process.recorded.spans().isEmpty());
        });
    }
}
