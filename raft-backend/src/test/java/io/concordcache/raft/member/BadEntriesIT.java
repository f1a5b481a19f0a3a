package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.EncodedCommands;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Log entries that no client of this release would send: none is appended, and the leader keeps its leadership. */
@Timeout(120)
@Tag("slow")
class BadEntriesIT {
    private static final int KIB = 1 << 10;

    private static MemberSettings smallEntries(MemberSettings s) {
        return RecordCopier.with(s, Map.of("limits.keyBytes", 8 * KIB, "limits.logEntryBytes", 64 * KIB));
    }

    /** It would make each leader step down, as often as it is resent. */
    @Test
    @DisplayName("an entry above the members' size limit, from a client with another limit")
    void anEntryBeyondTheLimitIsRefused() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, BadEntriesIT::smallEntries);
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            long cache = TextCache.create(client);
            TextCache.put(client, cache, "k", "v");
            String leader = cluster.leader();
            long term = client.admin().status().term();
            long begun = System.nanoTime();
            assertThatThrownBy(() -> TextCache.put(client, cache, "k", "x".repeat(1 << 20)))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("65536")
                    .hasMessageContaining("limits.log-entry")
                    .satisfies(e -> assertThat(((RequestRejectedException) e).reason())
                            .isEqualTo(RequestRejectedException.Reason.BATCH_TOO_LARGE));
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
            assertThat(TextCache.get(client, cache, "k", ReadLevel.LINEARIZABLE))
                    .isEqualTo("v");
            TextCache.put(client, cache, "k", "w".repeat(40 * KIB));
            assertThat(cluster.leader()).isEqualTo(leader);
            assertThat(client.admin().status().term()).isEqualTo(term);
        }
    }

    /** A client that uses the wire protocol directly. */
    private static final class RawClient implements AutoCloseable {
        private final MemberChannels channels =
                new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none());
        private final Member leader;
        private final ClientId client;
        private long sequence;

        RawClient(Member leader) throws Exception {
            this.leader = leader;
            Response.Appended registered = (Response.Appended) say(LogEntry.registration(0));
            client = ClientId.of(registered.applied().outcomes().get(0).get(0).afterVersion());
        }

        private Response say(LogEntry entry) throws Exception {
            return channels.call(leader, new Request.Append(entry, ""), Duration.ofSeconds(10))
                    .get(20, TimeUnit.SECONDS);
        }

        Response part(long transfer, int index, int count, byte[] content) throws Exception {
            sequence++;
            return say(new LogEntry(
                    0,
                    client,
                    sequence,
                    sequence - 1,
                    List.of(new Command.Part(transfer, index, count, Bytes.wrap(content)))));
        }

        @Override
        public void close() {
            channels.close();
        }
    }

    private static void isRefused(Response response, String why) {
        assertThat(response).isInstanceOfSatisfying(Response.Failed.class, failed -> {
            assertThat(failed.kind()).isEqualTo(Response.Failed.Kind.REJECTED);
            assertThat(failed.message()).contains(why).doesNotContain("\n");
        });
    }

    /** If applied, it would stop every replica, and again after each restart. */
    @Test
    @DisplayName("chunks that form an invalid command or another chunk")
    void chunksOfAnInvalidCommandAreRefused() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            MemberStore follower = cluster.follower();
            long cache = TextCache.create(follower);
            String leader = cluster.leader();
            Member member = cluster.members().stream()
                    .filter(each -> each.id().equals(leader))
                    .findFirst()
                    .orElseThrow();
            try (RawClient speaker = new RawClient(member)) {
                byte[] noise = new byte[100];
                new Random(1).nextBytes(noise);
                noise[0] = 99;
                isRefused(speaker.part(0, 0, 1, noise), "unknown command tag 99");
                Response.Appended first = (Response.Appended) speaker.part(0, 0, 2, noise);
                long transfer = first.applied().outcomes().get(0).get(0).afterVersion();
                isRefused(speaker.part(transfer, 1, 2, noise), "unknown command tag 99");
                byte[] nested = new byte[] {5}; // a tick
                for (int i = 0; i < 2_000; i++) {
                    nested = EncodedCommands.of(new Command.Part(0, 0, 1, Bytes.wrap(nested)))
                            .unwrap();
                }
                isRefused(speaker.part(0, 0, 1, nested), "must not be chunked");
            }
            TextCache.put(follower, cache, "k", "v");
            for (String id : List.of("m1", "m2", "m3")) {
                assertThat(TextCache.get(cluster.store(id), cache, "k", ReadLevel.LINEARIZABLE))
                        .isEqualTo("v");
            }
            assertThat(cluster.leader()).isEqualTo(leader);
        }
    }
}
