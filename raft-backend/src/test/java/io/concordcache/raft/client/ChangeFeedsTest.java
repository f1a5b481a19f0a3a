package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.link.LinkCompression;
import io.concordcache.raft.ratis.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ChangeFeedsTest {
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aFeedReconnectsIfTheMemberAcceptsAndNeverAnswers() throws IOException {
        Duration timeout = Duration.ofSeconds(5);
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        List<Socket> accepted = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                MemberChannels channels =
                        new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            ServerPool servers =
                    new ServerPool(List.of(new Member("m1", "127.0.0.1", silent.getLocalPort())), channels, () -> {});
            ChangeFeeds feeds = new ChangeFeeds(
                    servers, channels, new RemoteReader(servers, timeout), scheduler, timeout, new ClientCounters());
            ChangeFeeds.Feed feed = feeds.open(1, change -> {}, null);

            int streams = 0;
            while (streams < 2) {
                Socket connection = silent.accept();
                accepted.add(connection);
                String start = new String(connection.getInputStream().readNBytes(3), StandardCharsets.US_ASCII);
                streams += start.equals("PRI") ? 1 : 0; // the others are links for calls
            }

            assertThat(feed.opened()).isNotDone();
            feeds.close();
        } finally {
            scheduler.shutdownNow();
            for (Socket connection : accepted) {
                connection.close();
            }
        }
    }
}
