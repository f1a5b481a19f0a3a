package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BulkReaderTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(60)
    void keysAreReadFromAnotherMemberIfTheCurrentOneIsDownOrSilent(boolean isSilent) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1);
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            long cache = TextCache.create(cluster.store("m1"));
            TextCache.put(cluster.store("m1"), cache, "key", "value");
            Member failed = isSilent
                    ? new Member("m2", "127.0.0.1", silent.getLocalPort())
                    : LocalCluster.freeMembers("m2").get(0);
            ServerPool servers;
            do { // a pool starts at a random member
                servers = new ServerPool(List.of(failed, cluster.members().get(0)), channels, () -> {});
            } while (!servers.current().equals(failed));

            var keys = new BulkReader(servers, channels, Duration.ofSeconds(10))
                    .keys(new StreamRequest.Keys(cache, ReadLevel.LINEARIZABLE, 0), () -> {});

            assertThat(keys).toIterable().containsExactly(TextCache.bytes("key"));
        }
    }
}
