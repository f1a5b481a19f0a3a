package io.concordcache.raft.ratis.link;

import io.concordcache.raft.commit.StoreThreads;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.FastThreadLocal;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.FastThreadLocalThread;

/** Netty attaches caches to each thread that calls it. On a container's thread they would keep an undeployed application in memory. */
public final class NettyThreadLocals {
    private NettyThreadLocals() {}

    /** Removes them from this thread, unless it belongs to a store or to gRPC. */
    public static void release() {
        Thread thread = Thread.currentThread();
        if (!(thread instanceof FastThreadLocalThread) && !StoreThreads.contains(thread)) {
            FastThreadLocal.removeAll();
        }
    }
}
