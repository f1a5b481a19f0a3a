package io.concordcache.raft.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens a node's streams, on one link per member. Thread-safe. */
final class MemberStreams {

    private final LinkContext context;
    private final ExecutorService executor = Executors.newCachedThreadPool(StoreThreads.daemon("concord-stream"));
    /** The connection for new streams, by address. Guarded by this, as is the next field. */
    private final Map<String, StreamConnection> current = new HashMap<>();
    /** Includes replaced connections, which stay open until their last stream ends. */
    private final List<StreamConnection> all = new ArrayList<>();

    MemberStreams(LinkContext context) {
        this.context = context;
    }

    ResponseStream open(
            Member member,
            StreamRequest.OpenStream request,
            Consumer<Response> next,
            Consumer<@Nullable Throwable> ended) {
        LinkStream stream = register(member, channel -> new LinkStream(channel, this::execute, next, ended));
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

    /** Makes the next stream connect again, if there is an established connection. */
    synchronized void reconnect(Member member) {
        StreamConnection connection = current.get(member.address());
        if (connection != null && connection.hasResponded()) {
            connection.retire();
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
        executor.shutdown();
    }
}
