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
 * Who belongs to the group since an entry of the log.
 *
 * @param current those that vote
 * @param previous those that vote in the configuration that is being left, empty if none is
 * @param replicas those that get the log and do not vote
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

    /** Whether this member waits in a group of its own until another takes it in. */
    boolean isOfOneThatWaits() {
        return current.isEmpty();
    }

    public Stream<RaftPeer> voting() {
        return Stream.concat(current.stream(), previous.stream()).distinct();
    }

    /** None for one that waits. */
    public Stream<RaftPeer> all() {
        return isOfOneThatWaits()
                ? Stream.empty()
                : Stream.concat(voting(), replicas.stream()).distinct();
    }

    private static List<RaftPeer> peers(List<RaftPeerProto> protos) {
        return protos.stream().map(ProtoUtils::toRaftPeer).toList();
    }
}
