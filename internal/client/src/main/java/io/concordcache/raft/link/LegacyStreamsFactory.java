package io.concordcache.raft.link;

/** Creates {@link LegacyStreams}. The module raft-backend provides it to {@link java.util.ServiceLoader}. */
public interface LegacyStreamsFactory {
    LegacyStreams create(LinkContext context);
}
