package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class PortShutdownIT {
    @Test
    void aMemberThatStopsClosesConnectionsThatHaveNotSpokenYet() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            Member member = cluster.members().get(0);
            try (Socket early = new Socket(member.host(), member.port())) {
                early.setSoTimeout(20_000);
                // Connections are accepted in order, so the member has the early one afterwards.
                ClientStore.connect(ClientSettings.of("concord", cluster.members()))
                        .close();

                cluster.stop(member.id());

                assertThat(early.getInputStream().read()).isEqualTo(-1);
            }
        }
    }
}
