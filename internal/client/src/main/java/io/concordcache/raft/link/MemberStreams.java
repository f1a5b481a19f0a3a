package io.concordcache.raft.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens a node's streams: on one link per member, or with {@link LegacyStreams} if the member does not understand that. Thread-safe. */
public final class MemberStreams {
    private static final RateLimitedLogger TOO_OLD = new RateLimitedLogger(Log.STORES);
    private static final @Nullable LegacyStreamsFactory LEGACY = ServiceLoader.load(
                    LegacyStreamsFactory.class, LegacyStreams.class.getClassLoader())
            .findFirst()
            .orElse(null);

    private final LinkContext context;
    private final ExecutorService executor = Executors.newCachedThreadPool(StoreThreads.daemon("concord-stream"));
    /** The connection for new streams, by address. Guarded by this, as is the next field. */
    private final Map<String, StreamConnection> current = new HashMap<>();
    /** Includes replaced connections, which stay open until their last stream ends. */
    private final List<StreamConnection> all = new ArrayList<>();

    /** By address, the connection to a member that only knows the older forms of requests. Guarded by this. */
    private final Map<String, StreamConnection> older = new HashMap<>();

    private final Object legacyLock = new Object();
    private volatile @Nullable LegacyStreams legacy;

    MemberStreams(LinkContext context) {
        this.context = context;
    }

    /** Whether the class path has what streams from members of releases up to 0.3.0 need. */
    public static boolean supportsOlderMembers() {
        return LEGACY != null;
    }

    /** Returns the error message for such a member otherwise. */
    public static String tooOldMessage(Member member) {
        return "the server " + member.address()
                + " runs a release older than 0.4.0; upgrade all servers, or add the dependency"
                + " io.concordcache:concord-raft-backend to this application";
    }

    ResponseStream open(
            Member member, Request.OpenStream request, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        Request legacyForm = request.request().legacyForm();
        if (legacyForm == null) {
            return start(
                    member, request, next, ended, rejection -> openLegacy(member, request, rejection, next, ended));
        }
        Request.OpenStream plain =
                new Request.OpenStream(legacyForm, request.needsValues(), request.filter(), request.window());
        return isOlder(member)
                ? open(member, plain, next, ended)
                : start(member, request, next, ended, rejection -> openOlder(member, plain, next, ended));
    }

    private synchronized boolean isOlder(Member member) {
        older.values().removeIf(StreamConnection::isClosed);
        StreamConnection connection = older.get(member.address());
        return connection != null && connection.equals(current.get(member.address()));
    }

    /** Uses a new connection: a member of 0.4.0 tolerates no long pause on one that has carried an unknown request. */
    private ResponseStream openOlder(
            Member member, Request.OpenStream request, Consumer<Response> next, Consumer<@Nullable Throwable> ended) {
        synchronized (this) {
            StreamConnection rejected = current.get(member.address());
            if (rejected != null && rejected.hasResponded() && !isOlder(member)) {
                rejected.retire();
            }
        }
        ResponseStream stream = open(member, request, next, ended);
        synchronized (this) {
            older.put(member.address(), Objects.requireNonNull(current.get(member.address())));
        }
        return stream;
    }

    private ResponseStream start(
            Member member,
            Request.OpenStream request,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended,
            Function<Response.Failed, ResponseStream> fallback) {
        LinkStream stream = register(member, channel -> new LinkStream(channel, this::execute, next, ended, fallback));
        stream.start(request);
        return stream;
    }

    private synchronized LinkStream register(Member member, Function<LinkStream.Channel, LinkStream> factory) {
        context.checkOpen();
        Member home = context.relayOf(member);
        StreamConnection connection = current.get(member.address());
        LinkStream stream =
                connection != null && connection.isRelayed() == (home != null) ? connection.register(factory) : null;
        if (stream != null) {
            return stream;
        }
        if (connection != null) {
            connection.retire();
        }
        connection = new StreamConnection(member, home, context, this::execute);
        current.put(member.address(), connection);
        all.removeIf(StreamConnection::isClosed);
        all.add(connection);
        stream = Objects.requireNonNull(connection.register(factory));
        execute(connection::connect);
        return stream;
    }

    private ResponseStream openLegacy(
            Member member,
            Request.OpenStream request,
            Response.Failed rejection,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        if (LEGACY == null && !ResponseMapper.isNotUnderstood(rejection)) {
            throw Objects.requireNonNull(ResponseMapper.toException(rejection));
        }
        if (LEGACY == null || context.relayOf(member) != null) {
            String problem = LEGACY == null
                    ? tooOldMessage(member)
                    : "the server " + member.address()
                            + " needs release 0.4.0 or newer for relayed streams; upgrade it, or make it reachable";
            TOO_OLD.warn("Cannot open a {} stream: {}", request.request().name(), problem);
            throw new StoreUnavailableException(problem); // another member may be newer
        }
        LegacyStreams streams;
        synchronized (legacyLock) {
            streams = legacy == null ? LEGACY.create(context) : legacy;
            legacy = streams;
        }
        return streams.open(member, request, next, ended);
    }

    /** Makes the next stream connect again, if there is an established connection. */
    void reconnect(Member member) {
        synchronized (this) {
            StreamConnection connection = current.get(member.address());
            if (connection != null && connection.hasResponded()) {
                connection.retire();
            }
        }
        LegacyStreams streams = legacy;
        if (streams != null) {
            streams.reconnect(member);
        }
    }

    private void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            // The node has closed, but a caller may still wait for the end of its stream.
            StoreThreads.daemon("concord-stream", context.timer())
                    .newThread(task)
                    .start();
        }
    }

    /** Fails all streams. The context must report being closed by then. */
    void close() {
        synchronized (this) {
            all.forEach(connection -> connection.fail(new IllegalStateException("the connections are closed")));
        }
        LegacyStreams streams = legacy;
        if (streams != null) {
            streams.close();
        }
        executor.shutdown();
    }
}
