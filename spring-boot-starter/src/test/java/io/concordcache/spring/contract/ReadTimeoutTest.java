package io.concordcache.spring.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class ReadTimeoutTest {
    @Test
    void methodsRunLongBeforeTheOutageIfTheServerHangs() throws IOException {
        List<Member> ports = LocalCluster.freeMembers("m1", "listen");
        Member server = ports.get(0);
        InetSocketAddress listen =
                new InetSocketAddress(server.host(), ports.get(1).port());
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try (TcpProxy proxy = TcpProxy.throttled(server.port(), listen.getPort());
                LocalCluster cluster = LocalCluster.start(
                        List.of(server), settings -> RecordCopier.with(settings, Map.of("listen", listen)));
                Application client = new Application(List.of(
                        "concord.servers=" + server.host() + ":"
                                + cluster.members().get(0).port(),
                        "concord.operation-timeout=20s",
                        "concord.annotations.read-timeout=auto"))) {
            for (Style style : Style.values()) {
                client.read(style, "before", "old");
            }
            double before = client.fallbacks();
            proxy.pauseUntil(resumed);
            try {
                for (Style style : Style.values()) {
                    assertThat(client.read(style, "during", Source.of("computed")))
                            .isEqualTo("computed");
                }

                assertThat(client.fallbacks() - before).isEqualTo(Style.values().length);
                assertThat(client.store().outage()).isNull();
            } finally {
                resumed.complete(null);
            }
        }
    }
}
