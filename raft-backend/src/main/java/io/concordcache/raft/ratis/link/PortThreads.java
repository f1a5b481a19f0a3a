package io.concordcache.raft.ratis.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.log.DaemonThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;

/**
 * The event loop threads of a {@link SharedPort} and its gRPC connections. The member owns them, because those that
 * Ratis creates stop two seconds after the last connection, which would delay shutdown.
 */
public final class PortThreads implements AutoCloseable {
    private static final int ACCEPTING_AND_SERVING = 2;
    private static final long END_MILLIS = 1000;

    private final EventLoopGroup threads =
            new NioEventLoopGroup(ACCEPTING_AND_SERVING, StoreThreads.daemon("concord-port"));

    /** gRPC's shared executor would never stop, because each TLS connection retains it. */
    private final ExecutorService calls = Executors.newCachedThreadPool(DaemonThreads.named("concord-grpc"));

    /** Configures the server to use these threads. */
    public NettyServerBuilder serve(NettyServerBuilder server) {
        return server.bossEventLoopGroup(threads).workerEventLoopGroup(threads).executor(calls);
    }

    /** Call this after the server has stopped. Waits for the threads, because only then is the port free. */
    @Override
    public void close() {
        boolean _ =
                threads.shutdownGracefully(0, END_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * END_MILLIS);
        calls.shutdown();
    }
}
