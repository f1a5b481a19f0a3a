package io.concordcache.raft.ratis;

import io.concordcache.raft.ratis.link.PortThreads;
import io.concordcache.raft.ratis.replication.LinkServer;
import java.io.Closeable;

/** The connections and threads behind a cluster member's port. */
record MemberPort(LinkServer links, PortThreads threads) implements Closeable {

    @Override
    public void close() {
        links.close();
        threads.close();
    }
}
