package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.link.Handshake;
import io.concordcache.raft.tls.SecuritySettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Multiplexes a member's single port. Connections that start with {@link Handshake#magic()}, or with TLS
 * {@link Handshake#tlsMagic()}, become links; all others go to gRPC, which has its own TLS. A link with the wrong TLS
 * mode is refused with a reason. A dedicated thread reads the first bytes, so that a silent client blocks no other.
 */
public final class SharedPort extends NioServerSocketChannel {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPort.class);
    /** A connection that sends nothing for this long is closed. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long gRPC may take to close its connections after the port has closed. */
    private static final long CLOSE_GRACE_MILLIS = 1000;

    private static final long SELECT_MILLIS = 1000;
    private static final int MAX_SILENT = 1000;
    /** The HTTP/2 connection preface (RFC 9113, 3.4). */
    private static final byte[] HTTP2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    /** The start of a TLS handshake record, major version 3. */
    private static final byte[] TLS = {0x16, 3};
    /** The TLS alert {@code handshake_failure}. */
    private static final byte[] ALERT = {0x15, 3, 1, 0, 2, 2, 40};

    private static final RateLimitedLogger TOO_MANY = new RateLimitedLogger(LOG);
    private static final RateLimitedLogger SILENT = new RateLimitedLogger(LOG);
    private static final RateLimitedLogger UNKNOWN = new RateLimitedLogger(LOG);

    /** Receives the connections that are links. */
    public interface LinkAcceptor {
        void accept(SocketChannel link);

        /** Refuses a link that uses TLS on a plaintext port, or the reverse. */
        void refuse(SocketChannel link);
    }

    private final LinkAcceptor links;
    private final boolean secured;
    private final ConnectionLimiter connections;
    private final byte[] wanted;
    private final byte[] refused;
    private final Queue<SocketChannel> accepted = new ConcurrentLinkedQueue<>();

    /** Dequeued but not yet dispatched; a closed selector does not list them. Confined to the selector thread. */
    private final Set<SocketChannel> undecided = new HashSet<>();

    /** The open connections that were passed to gRPC. */
    private final Set<PrefacedChannel> grpcConnections = ConcurrentHashMap.newKeySet();

    private final Selector selector;

    /**
     * Creates an unbound port.
     *
     * @param secured whether links must use TLS
     */
    public SharedPort(LinkAcceptor links, boolean secured, SecuritySettings.Limits limits) {
        this.links = links;
        this.secured = secured;
        connections = new ConnectionLimiter(limits);
        wanted = secured ? Handshake.tlsMagic() : Handshake.magic();
        refused = secured ? Handshake.magic() : Handshake.tlsMagic();
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("cannot accept connections", e);
        }
        StoreThreads.daemon("concord-accept").newThread(this::runSelector).start();
    }

    @Override
    protected int doReadMessages(List<Object> none) throws Exception {
        for (SocketChannel next = javaChannel().accept();
                next != null;
                next = javaChannel().accept()) {
            accepted.add(next);
        }
        selector.wakeup();
        return 0;
    }

    /**
     * Also bounds the lifetime of the gRPC connections, because Ratis waits for them without a timeout. gRPC 1.82 never closes one that
     * it is still setting up at {@code shutdownNow}, or whose peer has stopped reading.
     */
    @Override
    protected void doClose() throws Exception {
        grpcConnections.forEach(PrefacedChannel::abortAfterGracePeriod);
        super.doClose();
        selector.close();
    }

    /** The bytes read from a connection so far, and when it was accepted. */
    private record Preface(ByteBuffer bytes, long since) {}

    private void runSelector() {
        try (selector) {
            while (selector.isOpen()) {
                selector.select(SELECT_MILLIS);
                for (SocketChannel next = accepted.poll(); next != null; next = accepted.poll()) {
                    undecided.add(next);
                    register(next);
                }
                List<SelectionKey> started = selector.selectedKeys().stream()
                        .filter(this::readPreface)
                        .toList();
                selector.selectedKeys().clear();
                if (!started.isEmpty()) {
                    started.forEach(SelectionKey::cancel);
                    selector.selectNow(); // deregisters the cancelled keys
                    started.forEach(this::dispatch);
                }
                closeSilent();
                undecided.removeIf(channel -> !channel.isOpen());
                connections.forgetClosed();
            }
        } catch (java.nio.channels.ClosedSelectorException e) {
            LOG.debug("the port is closed", e);
        } catch (IOException | RuntimeException e) {
            LOG.error("stopped accepting connections", e);
        } finally {
            accepted.forEach(SharedPort::close);
            undecided.forEach(SharedPort::close);
        }
    }

    private void register(SocketChannel channel) {
        try {
            if (selector.keys().size() >= MAX_SILENT || !connections.add(channel)) {
                TOO_MANY.warn(
                        "closed a connection from {}: too many connections, from this address or in total"
                                + " (limits.connections, limits.connections-per-address); {} have not completed a handshake",
                        channel.socket().getRemoteSocketAddress(),
                        selector.keys().size());
                close(channel);
                return;
            }
            channel.configureBlocking(false);
            channel.register(
                    selector,
                    SelectionKey.OP_READ,
                    new Preface(ByteBuffer.allocate(HTTP2.length).limit(Handshake.magic().length), System.nanoTime()));
        } catch (IOException e) {
            close(channel);
        }
    }

    private boolean readPreface(SelectionKey key) {
        SocketChannel channel = (SocketChannel) key.channel();
        ByteBuffer start = ((Preface) key.attachment()).bytes;
        try {
            int read = channel.read(start);
            if (read >= 0 && !start.hasRemaining() && mayBeHttp2(start)) {
                start.limit(HTTP2.length); // require the whole preface
                read = channel.read(start);
            }
            if (read >= 0) {
                return !start.hasRemaining();
            }
            close(channel);
        } catch (IOException | CancelledKeyException e) {
            close(channel);
        }
        return false;
    }

    private boolean mayBeHttp2(ByteBuffer start) {
        return !secured
                && start.position() < HTTP2.length
                && start.duplicate().flip().equals(ByteBuffer.wrap(HTTP2, 0, start.position()));
    }

    private void dispatch(SelectionKey key) {
        SocketChannel channel = (SocketChannel) key.channel();
        undecided.remove(channel);
        ByteBuffer read = ((Preface) key.attachment()).bytes.flip();
        byte[] start = new byte[read.remaining()];
        read.get(start);
        try {
            if (Arrays.equals(start, wanted)) {
                channel.configureBlocking(true);
                links.accept(channel);
                return;
            }
            if (Arrays.equals(start, refused)) {
                channel.configureBlocking(true);
                links.refuse(channel);
                return;
            }
            boolean isHttp2 = Arrays.equals(start, HTTP2);
            boolean isTls = start[0] == TLS[0] && start[1] == TLS[1];
            if (secured ? !isTls : !isHttp2) {
                UNKNOWN.warn(
                        "closed a connection from {}: unknown protocol, starting with {}",
                        channel.socket().getRemoteSocketAddress(),
                        isTls
                                ? "TLS, which this member does not use"
                                : HexFormat.of().formatHex(start));
                if (isTls) {
                    int _ = channel.write(ByteBuffer.wrap(ALERT));
                }
                close(channel);
                return;
            }
            eventLoop().execute(() -> passToGrpc(channel, start));
        } catch (IOException | RuntimeException e) {
            LOG.debug("a connection was lost", e);
            close(channel);
        }
    }

    /** Runs on the port's event loop, as {@link #doClose} does. */
    private void passToGrpc(SocketChannel channel, byte[] start) {
        if (!isOpen()) {
            close(channel);
            return;
        }
        PrefacedChannel connection = new PrefacedChannel(this, channel, start);
        pipeline().fireChannelRead(connection); // assigns its event loop
        pipeline().fireChannelReadComplete();
        if (connection.isOpen()) { // otherwise it has no event loop
            grpcConnections.add(connection);
            var _ = connection.closeFuture().addListener(closed -> grpcConnections.remove(connection));
        }
    }

    private void closeSilent() {
        long now = System.nanoTime();
        for (SelectionKey key : selector.keys()) {
            if (key.isValid() && now - ((Preface) key.attachment()).since > SILENT_NANOS) {
                SILENT.warn(
                        "closed a connection from {}: no handshake within {} s",
                        ((SocketChannel) key.channel()).socket().getRemoteSocketAddress(),
                        TimeUnit.NANOSECONDS.toSeconds(SILENT_NANOS));
                close((SocketChannel) key.channel());
            }
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close cleanly", e);
        }
    }

    /**
     * A connection whose first bytes have already been read. More will follow: HTTP/2 continues with its settings
     * frame.
     */
    private static final class PrefacedChannel extends NioSocketChannel {
        private byte @Nullable [] start;

        PrefacedChannel(Channel parent, SocketChannel channel, byte[] start) {
            super(parent, channel);
            this.start = start;
        }

        /** Closes the socket directly, bypassing the handlers and discarding unsent data. */
        void abortAfterGracePeriod() {
            try {
                var _ = eventLoop()
                        .schedule(() -> unsafe().close(voidPromise()), CLOSE_GRACE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("the event loop has stopped, and has closed its connections", e);
            }
        }

        @Override
        protected int doReadBytes(ByteBuf into) throws Exception {
            byte[] first = start;
            if (first == null) {
                return super.doReadBytes(into);
            }
            start = null;
            into.writeBytes(first);
            return first.length;
        }
    }
}
