package io.concordcache.raft.ratis.link;

import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells one client the epochs of the log ahead of the responses that depend on them. Thread-safe without a lock: concurrent pushes may be
 * repeated or reordered, and the client keeps the newest.
 */
final class HistoryPusher {
    private volatile Response.@Nullable History pushed;

    /** Call it after the response has been computed, and before it is sent. */
    void beforeResponse(@Nullable Request request, Supplier<Response.History> history, Consumer<Response> channel) {
        Response.History last = pushed;
        if (last == null && !(request instanceof StreamRequest.WatchHistory)) {
            return;
        }
        Response.History now = history.get();
        if (last == null
                || last.epochs().lastId() != now.epochs().lastId()
                || !last.clusterId().equals(now.clusterId())) {
            channel.accept(now);
            pushed = now;
        } else if (now.index() > last.index() && lacksOwnIndex(request)) {
            channel.accept(new Response.Position(now.index(), 0));
            pushed = now;
        }
    }

    /** Whether the client cannot tell from the response how far this member has applied the log. */
    private static boolean lacksOwnIndex(@Nullable Request request) {
        return request instanceof Request.Forward
                || request instanceof PeerRequest.Probe
                || request instanceof StatusRequest.ReportingProbe;
    }
}
