package io.concordcache.raft.member.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerHistoriesTest {
    @Test
    void anUnreachableMemberCausesAnotherRound() throws IOException {
        AtomicInteger rounds = new AtomicInteger();
        try (Socket refusing = new Socket();
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            refusing.bind(new InetSocketAddress("127.0.0.1", 0));
            List<Member> down = List.of(new Member("down", "127.0.0.1", refusing.getLocalPort()));
            PeerHistories peers = new PeerHistories(channels, () -> rounds.incrementAndGet() == 1 ? down : List.of());

            assertThat(peers.read(new StreamRequest.ReadChanges(1, new ChangeCursor(ClusterId.NONE, 1, 1, 0), null)))
                    .succeedsWithin(Duration.ofSeconds(10))
                    .isEqualTo(new Response.Done());
            assertThat(rounds).hasValue(2);
        }
    }
}
