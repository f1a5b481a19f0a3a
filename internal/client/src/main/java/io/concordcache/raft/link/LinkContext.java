package io.concordcache.raft.link;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration and callbacks that all connections of a node share.
 *
 * @param tls null for plaintext
 * @param token the token to present to members, or null
 * @param routes null if connections are always direct
 * @param timer enforces timeouts; must not be blocked
 * @param isClosed whether the node's connections have been closed
 * @param onPush receives a member's unsolicited messages; must not block
 * @param onDisconnect is called when a link for calls has closed; must not block
 */
record LinkContext(
        String cluster,
        LinkCompression compression,
        @Nullable Tls tls,
        @Nullable Secret token,
        @Nullable RelayRoutes routes,
        ScheduledExecutorService timer,
        Supplier<ClusterId> clusterId,
        BooleanSupplier isClosed,
        BiConsumer<Member, Response> onPush,
        Consumer<Member> onDisconnect) {
    @Nullable
    Member relayOf(Member member) {
        return routes == null ? null : routes.relayOf(member);
    }

    /** Throws {@link IllegalStateException} if the node's connections have been closed. */
    void checkOpen() {
        if (isClosed.getAsBoolean()) {
            throw new IllegalStateException("the connections are closed");
        }
    }

    /** Opens a link, through this server of the home shard unless it is null. Blocks. */
    Link connect(Member member, @Nullable Member home, String threadName, Link.Receiver receiver) throws IOException {
        if (routes == null || home == null) {
            return Link.connect(
                    InetSocketAddress.createUnresolved(member.host(), member.port()),
                    threadName,
                    timer,
                    compression,
                    tls,
                    receiver);
        }
        routes.checkRelayWorks(member);
        Tunnel tunnel = routes.newTunnel();
        try {
            tunnel.connect(home, member);
            tunnel.handshake(member);
            return Link.serve(tunnel.socket(), tunnel.innermost(), threadName, timer, compression, opened -> receiver);
        } catch (IOException | RuntimeException e) {
            tunnel.close();
            throw e;
        }
    }

    /** Sends the token. The member processes later frames after it, so there is no need to await the response. */
    void authenticate(Link link) throws IOException {
        if (token != null) {
            var _ = link.send(Link.Kind.CALL, 0, RequestCodec.encode(cluster, new Request.Token(token.value())));
        }
    }

    /** Reports that a connection failed before the member had responded. */
    void reportUnreachable(Member member) {
        if (routes != null && !isClosed.getAsBoolean()) {
            routes.onFailure(member);
        }
    }

    NotSentException unreachable(Member member, Exception cause) {
        String ofRelay = routes == null ? "" : routes.problemOf(member);
        return new NotSentException(member + " cannot be reached: " + cause.getMessage() + ofRelay, cause);
    }
}
