package io.concordcache.raft.ratis.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.tls.SecuritySettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.InsecureServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalNettyServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ratis waits for its gRPC server without a timeout, so no connection may outlive the port. */
@Timeout(60)
@Tag("slow")
class SharedPortShutdownTest {
    private static final int SOCKET_BUFFER_BYTES = 4 << 10;
    private static final int RESPONSE_BYTES = 1 << 20;
    private static final MethodDescriptor.Marshaller<BytesValue> BYTES =
            ProtoUtils.marshaller(BytesValue.getDefaultInstance());
    private static final MethodDescriptor<BytesValue, BytesValue> STREAM = MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("test.Service/Stream")
            .build();

    private final EventLoopGroup boss = new NioEventLoopGroup(1);
    private final EventLoopGroup worker = new NioEventLoopGroup(1);
    private final EventLoopGroup clientLoop = new NioEventLoopGroup(1);
    private final CompletableFuture<StreamObserver<BytesValue>> stream = new CompletableFuture<>();
    private final PausingNegotiator negotiator = new PausingNegotiator();
    private Server server;
    private ManagedChannel client;

    @AfterEach
    void stop() throws InterruptedException {
        negotiator.resumeSetup.complete(null);
        negotiator.resumeShutdown.complete(null);
        client.shutdownNow();
        server.shutdownNow();
        for (EventLoopGroup loop : new EventLoopGroup[] {clientLoop, worker, boss}) {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
        }
    }

    @Test
    void theServerTerminatesAlthoughAConnectionWasBeingSetUp() throws Exception {
        connect(InternalNettyServerCredentials.create(negotiator));
        negotiator.inSetup.get();

        server.shutdownNow();
        negotiator.resumeShutdown.complete(null);
        boss.submit(() -> {}).sync(); // gRPC has now told its connections to close
        negotiator.resumeSetup.complete(null);

        assertThat(server.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void theServerTerminatesAlthoughAClientDoesNotRead() throws Exception {
        connect(InsecureServerCredentials.create());
        StreamObserver<BytesValue> responses = stream.get();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        clientLoop.execute(resume::join); // a paused process
        try {
            responses.onNext(BytesValue.of(ByteString.copyFrom(new byte[RESPONSE_BYTES])));
            worker.submit(() -> {}).sync(); // the socket buffers are now full

            server.shutdownNow();

            assertThat(server.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        } finally {
            resume.complete(null);
        }
    }

    /** Starts the server, and a call to it. */
    private void connect(ServerCredentials credentials) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .bossEventLoopGroup(boss)
                .workerEventLoopGroup(worker)
                .withChildOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                .channelFactory(() -> new SharedPort(new NoLinks(), false, new SecuritySettings.Limits(6, 5, 1)))
                .addService(ServerServiceDefinition.builder(STREAM.getServiceName())
                        .addMethod(
                                STREAM,
                                ServerCalls.asyncServerStreamingCall(
                                        (request, responses) -> stream.complete(responses)))
                        .build())
                .build()
                .start();
        client = NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
                .usePlaintext()
                .eventLoopGroup(clientLoop)
                .channelType(NioSocketChannel.class)
                .withOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .build();
        var _ = ClientCalls.blockingServerStreamingCall(
                client.newCall(STREAM, CallOptions.DEFAULT), BytesValue.getDefaultInstance());
    }

    private static final class NoLinks implements SharedPort.LinkAcceptor {
        @Override
        public void accept(SocketChannel link) {
            throw new AssertionError("unexpected link");
        }

        @Override
        public void refuse(SocketChannel link) {
            throw new AssertionError("unexpected link");
        }
    }

    /** Pauses gRPC after it has registered a connection, and again before it closes its connections. */
    private static final class PausingNegotiator implements ProtocolNegotiator {
        final CompletableFuture<Void> inSetup = new CompletableFuture<>();
        final CompletableFuture<Void> resumeSetup = new CompletableFuture<>();
        final CompletableFuture<Void> resumeShutdown = new CompletableFuture<>();
        private final ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();

        @Override
        public AsciiString scheme() {
            return AsciiString.of("http");
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
            inSetup.complete(null);
            resumeSetup.join();
            return plaintext.newHandler(handler);
        }

        @Override
        public void close() {
            resumeShutdown.join();
        }
    }
}
