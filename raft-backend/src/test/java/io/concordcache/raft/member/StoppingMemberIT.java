package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader that shuts down may keep leading for seconds after it has released its leases. */
@Timeout(120)
@Tag("slow")
class StoppingMemberIT {
    @Test
    void itsClientsGetHitsElsewhereAndAreNotAdmittedAgain() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3);
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.found())) {
            MemberStore leader = cluster.store(cluster.leader());
            Member address = leader.components().cluster.self();
            long cache = TextCache.create(leader);
            TextCache.put(leader, cache, "k", "v");
            try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(address)));
                    EntryReader reader = client.reader(cache, new NearBounds(100, Duration.ofSeconds(1)))) {
                client.preferLeader();
                awaitHit(reader);

                leader.components().leases.release(); // the first step of a shutdown

                awaitHit(reader);
                assertThat(channels.call(address, new Request.PreferLeader(), Duration.ofSeconds(10))
                                .join())
                        .isInstanceOf(Response.Failed.class);
            }
        }
    }

    private static void awaitHit(EntryReader reader) {
        await().atMost(Duration.ofSeconds(20)).until(() -> {
            var _ = reader.get(TextCache.bytes("k"), ReadLevel.LINEARIZABLE);
            return reader.isLocal(TextCache.bytes("k"));
        });
    }
}
