package io.concordcache.raft.ratis.statemachine;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.ProtoUtils;

/**
 * A Raft configuration and the index of its log entry.
 *
 * @param current the voters
 * @param previous the old configuration's voters during joint consensus, otherwise empty
 * @param replicas the learners
 */
public record VoterConfiguration(
        long index, Collection<RaftPeer> current, Collection<RaftPeer> previous, Collection<RaftPeer> replicas) {
    static VoterConfiguration of(long index, RaftConfigurationProto proto) {
        return new VoterConfiguration(
                index, peers(proto.getPeersList()), peers(proto.getOldPeersList()), peers(proto.getListenersList()));
    }

    public static VoterConfiguration of(RaftConfiguration configuration) {
        return new VoterConfiguration(
                configuration.getLogEntryIndex(),
                configuration.getCurrentPeers(),
                configuration.getPreviousPeers(),
                configuration.getCurrentPeers(RaftPeerRole.LISTENER));
    }

    /** Returns whether this is the placeholder without voters in which a member waits to be added. */
    boolean isAwaitingJoin() {
        return current.isEmpty();
    }

    public Stream<RaftPeer> voting() {
        return Stream.concat(current.stream(), previous.stream()).distinct();
    }

    /** Returns the voters and learners; none while the member waits to be added. */
    public Stream<RaftPeer> all() {
        return isAwaitingJoin()
                ? Stream.empty()
                : Stream.concat(voting(), replicas.stream()).distinct();
    }

    private static List<RaftPeer> peers(List<RaftPeerProto> protos) {
        return protos.stream().map(ProtoUtils::toRaftPeer).toList();
    }
}
