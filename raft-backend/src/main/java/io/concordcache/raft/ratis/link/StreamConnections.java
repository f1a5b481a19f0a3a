package io.concordcache.raft.ratis.link;

import io.concordcache.raft.store.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;

/**
 * The gRPC connections of a node's streams. A replaced connection accepts calls until its last stream ends, because behind a load balancer
 * only that connection reaches their member. Thread-safe.
 */
final class StreamConnections {
    /** @param isRelayed whether the connection goes through the home shard */
    record Target(Member member, boolean isRelayed) {
        private String key() {
            return isRelayed ? "relayed " + member.address() : member.address();
        }
    }

    private final Function<Target, ManagedChannel> opener;

    /** The connection for new streams, by address and route. Guarded by this. */
    private final Map<String, ManagedChannel> current = new HashMap<>();

    /** For each open connection, its streams, plus one while it is current. Guarded by this. */
    private final Map<ManagedChannel, Integer> references = new HashMap<>();

    StreamConnections(Function<Target, ManagedChannel> opener) {
        this.opener = opener;
    }

    /** Returns the connection for a new stream, which must {@link #release} it. */
    ManagedChannel acquire(Target target) {
        replace(new Target(target.member, !target.isRelayed));
        ManagedChannel channel;
        synchronized (this) {
            channel = current.computeIfAbsent(target.key(), key -> opener.apply(target));
            references.put(channel, references.getOrDefault(channel, 1) + 1);
        }
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    void release(ManagedChannel channel) {
        synchronized (this) {
            if (references.merge(channel, -1, Integer::sum) > 0) {
                return;
            }
            references.remove(channel);
        }
        channel.shutdownNow();
    }

    /** Makes the next stream connect again, if there is an established connection. */
    void replace(Target target) {
        ManagedChannel channel;
        synchronized (this) {
            channel = current.get(target.key());
            if (channel == null || channel.getState(false) != ConnectivityState.READY) {
                return;
            }
            current.remove(target.key());
        }
        release(channel);
    }

    void close() {
        List<ManagedChannel> all;
        synchronized (this) {
            all = List.copyOf(references.keySet());
        }
        all.forEach(ManagedChannel::shutdownNow);
    }
}
