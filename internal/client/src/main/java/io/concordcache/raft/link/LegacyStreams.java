package io.concordcache.raft.link;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Streams from members of releases up to 0.3.0, which serve them only by gRPC. The module raft-backend implements this. Thread-safe. */
public interface LegacyStreams extends AutoCloseable {
    /** As {@link MemberChannels#stream}. Ignores the filter and the window. */
    ResponseStream open(
            Member member, Request.OpenStream request, Consumer<Response> next, Consumer<@Nullable Throwable> ended);
    /** As {@link MemberChannels#reconnectStreams}. */
    void reconnect(Member member);

    @Override
    void close();
}
