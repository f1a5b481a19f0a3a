package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.InternalChannelz;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PortShutdownIT {
    @Test
    void aStoppingMemberClosesConnectionsBeforeTheirHandshake() throws Exception {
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

    /** gRPC keeps each server in a static registry until it is shut down, and with it all data of its member. */
    @Test
    void aStartThatFailsLeavesNoServerInGrpcsRegistry() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            Member member = cluster.members().get(0);
            cluster.stop(member.id());
            Path group = RatisMember.groupDirectory(cluster.directory(member.id()), "concord");
            Path lock = group.resolve("in_use.lock");
            Files.deleteIfExists(lock);
            Files.createDirectory(lock);
            List<?> before = grpcServers();

            assertThatThrownBy(() -> cluster.startMember(member)).isInstanceOf(StartException.class);

            assertThat(grpcServers()).allMatch(before::contains);
        }
    }

    private static List<?> grpcServers() {
        return InternalChannelz.instance().getServers(0, 10_000).servers;
    }
}
