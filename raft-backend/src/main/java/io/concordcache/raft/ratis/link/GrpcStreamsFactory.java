package io.concordcache.raft.ratis.link;

import io.concordcache.raft.link.LegacyStreams;
import io.concordcache.raft.link.LegacyStreamsFactory;
import io.concordcache.raft.link.LinkContext;
import io.concordcache.raft.log.ratis.RatisLogging;

/** Offers gRPC streams to clients, and loads gRPC only when one needs them. */
public final class GrpcStreamsFactory implements LegacyStreamsFactory {
    @Override
    public LegacyStreams create(LinkContext context) {
        RatisVersion.warnOnMismatch();
        RatisLogging.quiet();
        return new GrpcStreams(context);
    }
}
