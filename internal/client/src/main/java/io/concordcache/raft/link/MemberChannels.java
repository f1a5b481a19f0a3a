package io.concordcache.raft.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.tls.Secret;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's connections to members, opened on demand: per member one {@link Link} for calls and one for streams, so that
 * a backup or a slow listener delays no call. Thread-safe.
 */
public final class MemberChannels implements AutoCloseable {
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(2);

    private final Traces traces;
    private final Map<String, MemberConnection> connections = new ConcurrentHashMap<>();
    private final LinkContext connectionContext;
    private final MemberStreams streams;
    /** Only enforces timeouts, so it never blocks. */
    private final ScheduledThreadPoolExecutor timer;

    private volatile Listener listener = new Listener() {};

    private volatile Supplier<ClusterId> clusterId = () -> ClusterId.NONE;
    private volatile LinkHistory.@Nullable Listener historyListener;
    private volatile StatusRequest.@Nullable Introduction introduction;
    private volatile boolean closed;

    /** Receives connection events, on threads that must not be blocked. */
    public interface Listener {
        /** Called before {@link #call} sends a request. */
        default void onCall(Request request) {}

        /** Called when a member pushes an unsolicited message. */
        default void onPush(Member from, Response message) {}

        /** Called when the connection for calls to a member has closed. */
        default void onDisconnect(Member member) {}
    }

    /**
     * @param tls null for plaintext
     * @param token the token to present to members, or null
     */
    public MemberChannels(
            String cluster, LinkCompression compression, @Nullable Tls tls, @Nullable Secret token, Traces traces) {
        this(new Tunnel.Credentials(cluster, tls, token), compression, traces, null);
    }

    /** Creates a client's connections to an added shard, with the credentials of its connections to the home shard. */
    public MemberChannels(RelayRoutes routes, Traces traces) {
        this(routes.credentials(), LinkCompression.OFF, traces, routes);
    }

    private MemberChannels(
            Tunnel.Credentials credentials, LinkCompression compression, Traces traces, @Nullable RelayRoutes routes) {
        this.traces = traces;
        timer = StoreThreads.timer("concord-call-timer", traces);
        timer.setRemoveOnCancelPolicy(true);
        connectionContext = new LinkContext(
                credentials.cluster(),
                compression,
                credentials.tls(),
                credentials.token(),
                routes,
                timer,
                () -> clusterId.get(),
                () -> closed,
                (member, message) -> listener.onPush(member, message),
                member -> listener.onDisconnect(member));
        streams = new MemberStreams(connectionContext);
    }

    /**
     * Returns new routes through the servers that these connections lead to.
     *
     * @param servers supplies the addresses in use, the preferred one first; must not block
     */
    public RelayRoutes relayThrough(Supplier<List<Member>> servers) {
        return new RelayRoutes(
                new Tunnel.Credentials(connectionContext.cluster(), connectionContext.tls(), connectionContext.token()),
                servers);
    }

    /** Returns whether new connections to a member go through the home shard. */
    public boolean isRelayed(Member member) {
        return connectionContext.relayOf(member) != null;
    }

    /** Sets the listener; initially there is none. */
    public void setListener(Listener to) {
        listener = to;
    }

    /** Asks each member for the history of its log. Call it before the first request. */
    public void watchHistory(LinkHistory.Listener to) {
        historyListener = to;
    }

    /** Describes this client on each connection, including the open ones if the description has changed. Call it from one thread at a time. */
    public void introduce(StatusRequest.Introduction now) {
        if (!now.equals(introduction)) {
            introduction = now;
            connections.values().forEach(MemberConnection::introduce);
        }
    }

    /** Sends this cluster id with later calls, so that members of another cluster reject them. */
    public void setClusterId(Supplier<ClusterId> id) {
        clusterId = id;
    }

    /**
     * Sends a request to a member. The future completes on a thread that must not be blocked.
     *
     * @param timeout for a small request; a large one gets longer, see {@link AdaptiveTimeout}
     * @throws RequestRejectedException if the request is too large to be sent
     */
    public CompletableFuture<Response> call(Member member, Request request, Duration timeout) {
        return call(member, request, timeout, Duration.ZERO);
    }

    /**
     * As {@link #call}, for a log entry. It fails after two seconds if the member is unresponsive, so that it can be resent
     * to the next leader. It waits for a leader that is merely slow, to which a resend would only add work.
     */
    public CompletableFuture<Response> append(Member member, Request request, Duration operationTimeout) {
        return call(member, request, APPEND_TIMEOUT, operationTimeout);
    }

    private CompletableFuture<Response> call(Member member, Request request, Duration timeout, Duration limit) {
        listener.onCall(request);
        Tracing.Step span = isTraced(request) ? traces.request(request.name(), member) : null;
        if (span == null) {
            return connection(member).call(member, request, null, timeout, limit, false);
        }
        CompletableFuture<Response> answer =
                connection(member).call(member, request, span.toSend(), timeout, limit, false);
        var _ = answer.whenComplete(
                (response, failure) -> span.end(response == null ? failure : ResponseMapper.toException(response)));
        return answer;
    }

    /** The other requests are shared by many callers, so they belong to no single trace. */
    private static boolean isTraced(Request request) {
        return !(request instanceof PeerRequest.Position
                || request instanceof Request.Fence
                || request instanceof CatalogRequest.CachesProbe
                || request instanceof CatalogRequest.SomeCachesProbe
                || request instanceof Request.AccessSample
                || request instanceof StatusRequest.AbsenceCause
                || request instanceof StreamRequest.Watch
                || request instanceof StreamRequest.ReadChanges
                || request instanceof Request.ResumableLease
                || (request instanceof Request.ConditionalRead read && read.wanted() == 0)
                || request instanceof Request.InvalidationAck);
    }

    /** Sends a request to a member that may still be starting: keeps trying to connect until the timeout. */
    public CompletableFuture<Response> callWhenConnected(Member member, Request request, Duration timeout) {
        return connection(member).call(member, request, null, timeout, Duration.ZERO, true);
    }

    /** Closes the connection for calls, so that a load balancer can choose another member. Calls in flight fail. */
    public void reconnect(Member member) {
        connection(member).reconnect();
    }

    /** New streams use a new connection, for which a load balancer can choose another member. Open streams continue. */
    public void reconnectStreams(Member member) {
        streams.reconnect(member);
    }

    private MemberConnection connection(Member member) {
        return connections.computeIfAbsent(
                member.address(),
                address -> new MemberConnection(member, connectionContext, historyListener, () -> introduction));
    }

    /**
     * Opens a stream from a member. No response is delivered before {@link ResponseStream#request} is called.
     *
     * @param ended runs once, with the failure, or null on normal completion
     */
    public ResponseStream stream(
            Member member, Request request, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        return streams.open(
                member, new StreamRequest.OpenStream(request, true, null, LinkStream.WINDOW_BYTES), next, ended);
    }

    /** As {@link #stream}, for the changes of a cache. Unless values are needed, the member may omit the entries. */
    public ResponseStream subscribe(
            Member member,
            Request subscription,
            boolean needsValues,
            StreamFilter filter,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        return streams.open(
                member,
                new StreamRequest.OpenStream(subscription, needsValues, filter, LinkStream.WINDOW_BYTES),
                next,
                ended);
    }

    /** Closes all connections; calls in flight fail. */
    @Override
    public void close() {
        closed = true;
        streams.close();
        connections.values().forEach(MemberConnection::close);
        timer.shutdownNow();
    }
}
