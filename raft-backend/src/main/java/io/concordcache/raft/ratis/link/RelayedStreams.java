package io.concordcache.raft.ratis.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.bootstrap.ServerBootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalAddress;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalChannel;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalServerChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries gRPC connections through {@link Tunnel}s. gRPC cannot adopt a socket, so it connects to an in-process channel, whose bytes are
 * copied. The flow control of HTTP/2 bounds the bytes in between. Thread-safe.
 */
final class RelayedStreams implements AutoCloseable {
    private static final Logger LOG = Log.of(RelayedStreams.class);
    private static final long BIND_MILLIS = 500;

    private final RelayRoutes routes;
    private final ThreadFactory threads = StoreThreads.daemon("concord-relay");

    // Guarded by this.
    private final Map<String, LocalAddress> endpoints = new HashMap<>();
    private final List<Channel> listening = new ArrayList<>();
    private @Nullable EventLoopGroup loop;

    RelayedStreams(RelayRoutes routes) {
        this.routes = routes;
    }

    /** Returns the builder of a relayed connection. */
    synchronized NettyChannelBuilder builderFor(Member server) {
        EventLoopGroup group = loop != null ? loop : new DefaultEventLoopGroup(1, threads);
        loop = group;
        return NettyChannelBuilder.forAddress(
                        endpoints.computeIfAbsent(server.address(), address -> bind(server, group)))
                .channelType(LocalChannel.class, LocalAddress.class)
                .eventLoopGroup(group)
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .overrideAuthority(server.address());
    }

    /** Waits briefly for the loop, which is idle unless it runs a listener; a stream fails if it overtakes the binding. */
    private LocalAddress bind(Member server, EventLoopGroup group) {
        LocalAddress address = new LocalAddress(RelayedStreams.class);
        ChannelFuture bound = new ServerBootstrap()
                .group(group)
                .channel(LocalServerChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new Bridge(server, channel));
                    }
                })
                .bind(address);
        listening.add(bound.channel());
        if (!group.next().inEventLoop()) {
            var unused = bound.awaitUninterruptibly(BIND_MILLIS);
        }
        return address;
    }

    private interface Step {
        void run() throws IOException;
    }

    private final class Bridge extends SimpleChannelInboundHandler<ByteBuf> {
        private final Member server;
        private final Channel channel;
        private final Tunnel tunnel = routes.newTunnel();
        private final ExecutorService writer = Executors.newSingleThreadExecutor(threads);

        Bridge(Member server, Channel channel) {
            this.server = server;
            this.channel = channel;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            writer.execute(() -> runOrClose(this::connect));
        }

        private void connect() throws IOException {
            Member home = routes.relayOf(server);
            try {
                if (home == null) {
                    tunnel.connect(server);
                } else {
                    routes.checkRelayWorks(server);
                    tunnel.connect(home, server);
                }
            } catch (IOException e) {
                routes.onFailure(server);
                throw e;
            }
            threads.newThread(() -> runOrClose(this::receive)).start();
        }

        private void receive() throws IOException {
            Splice.copy(tunnel.innermost().getInputStream(), (bytes, length) -> {
                var unused = channel.writeAndFlush(Unpooled.copiedBuffer(bytes, 0, length));
            });
            disconnect();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
            byte[] bytes = ByteBufUtil.getBytes(message);
            writer.execute(
                    () -> runOrClose(() -> tunnel.innermost().getOutputStream().write(bytes)));
        }

        private void runOrClose(Step step) {
            try {
                step.run();
            } catch (IOException e) {
                LOG.debug("the relayed streams of {} ended: {}", server, e.getMessage());
                disconnect();
            }
        }

        private void disconnect() {
            tunnel.close();
            if (channel.isOpen()) {
                var unused = channel.close();
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            tunnel.close();
            writer.shutdownNow();
        }
    }

    /** Leaves gRPC a moment to end its calls. */
    @Override
    public synchronized void close() {
        for (Channel each : listening) {
            var unused = each.close();
        }
        listening.clear();
        if (loop != null) {
            var unused = loop.shutdownGracefully(100, 1000, TimeUnit.MILLISECONDS);
        }
    }
}
