package io.concordcache.raft.ratis;

import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.GrpcService;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.link.PortThreads;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.link.SharedPort;
import io.concordcache.raft.ratis.replication.LinkServer;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.ratis.transport.ClusterGuard;
import io.concordcache.raft.ratis.transport.HookedRpcType;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.tls.Tls;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/** Builds and starts the Ratis server of a {@link RatisMember}. */
public final class RatisLauncher {
    private RatisLauncher() {}

    /** Starts a single node. The state machine is notified when it has become leader. */
    public static RatisMember startSingleNode(MemberSettings settings, Path directory, RatisStateMachine stateMachine) {
        RaftGroupId groupId = RatisMember.groupId(settings.clusterName());
        RaftGroup group = RaftGroup.valueOf(
                groupId,
                RaftPeer.newBuilder()
                        .setId(RaftPeers.ALONE)
                        .setAddress("127.0.0.1:0")
                        .build());
        return start(settings, directory, stateMachine, RaftPeers.ALONE, group, new Parameters(), () -> {});
    }

    /**
     * Starts a cluster member. With a new directory it has no group yet and only serves requests; see {@link RatisMember#bootstrap} and
     * {@link RatisMember#prepareToJoin}.
     *
     * @param initial the configuration of an existing group until its log has one
     */
    public static RatisMember startInCluster(
            MemberSettings settings,
            ClusterSettings cluster,
            Path directory,
            RatisStateMachine stateMachine,
            RpcService.Handler handler,
            HookedRpcType.Hooks hooks,
            LinkCompression compression,
            @Nullable Tls tls,
            MemberAuthenticator members,
            ClusterGuard guard,
            Membership initial) {
        RaftGroupId groupId = RatisMember.groupId(settings.clusterName());
        Parameters parameters = new Parameters();
        parameters.put(HookedRpcType.GUARD, guard, ClusterGuard.class);
        LinkServer links =
                new LinkServer(settings.clusterName(), handler, compression, tls, members, stateMachine.logMemory());
        parameters.put(HookedRpcType.HOOKS, hooks, HookedRpcType.Hooks.class);
        parameters.put(HookedRpcType.LINKS, links, LinkServer.class);
        GrpcServices.Customizer grpc = GrpcService.on(tls, members);
        PortThreads threads = new PortThreads();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> threads.serve(grpc.customize(builder, types)
                        .channelFactory(() -> new SharedPort(
                                links, tls != null, settings.security().limits()))));
        Closeable port = new MemberPort(links, threads);
        RaftGroup known = StartupChecks.hasGroup(directory, groupId) ? RatisMember.group(groupId, initial) : null;
        try {
            return start(
                    settings,
                    directory,
                    stateMachine,
                    RaftPeers.raftId(cluster.self().id()),
                    known,
                    parameters,
                    port);
        } catch (RuntimeException e) {
            RatisMember.closePort(port);
            throw e;
        }
    }

    private static RatisMember start(
            MemberSettings settings,
            Path directory,
            RatisStateMachine stateMachine,
            RaftPeerId id,
            @Nullable RaftGroup group,
            Parameters parameters,
            Closeable links) {
        // Also initializes RatisMember, which stops Ratis from exiting the JVM.
        RaftGroupId groupId = RatisMember.groupId(settings.clusterName());
        StartupChecks.check(settings, directory, groupId);
        RaftServer server = null;
        try {
            server = RaftServer.newBuilder()
                    .setServerId(id)
                    .setGroup(group)
                    .setStateMachineRegistry(gid -> stateMachine)
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .setProperties(ServerProperties.of(settings, directory))
                    .setParameters(parameters)
                    .build();
            server.start();
            RatisMember member = new RatisMember(server, groupId, stateMachine, links);
            if (group != null) {
                member.enter();
            }
            return member;
        } catch (IOException | RuntimeException e) {
            if (server != null) {
                RatisMember.close(server);
            }
            throw StartupChecks.startException(settings, directory, e);
        }
    }
}
