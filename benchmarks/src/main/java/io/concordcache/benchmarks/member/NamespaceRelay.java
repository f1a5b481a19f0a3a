package io.concordcache.benchmarks.member;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Forwards loopback connections between two network namespaces through Unix domain sockets in a shared directory. One
 * relay forwards from TCP ports to the sockets, the other from the sockets to the same ports. An isolated process thus
 * reaches the servers at their usual addresses until {@link #cut} is called.
 */
public final class NamespaceRelay implements AutoCloseable {
    /** The system property that passes the socket directory to the isolated process. */
    public static final String DIRECTORY = "benchmarks.relay";

    private static final int BUFFER = 1 << 16;

    private final List<Channel> open = new ArrayList<>();
    private volatile boolean isCut;

    private NamespaceRelay() {}

    /** Forwards from these ports to the sockets in the directory. */
    static NamespaceRelay fromPorts(List<Integer> ports, Path directory) throws IOException {
        NamespaceRelay relay = new NamespaceRelay();
        for (int port : ports) {
            relay.serve(local(port), socket(directory, port));
        }
        return relay;
    }

    /** Forwards from the sockets in the directory to these ports. */
    public static NamespaceRelay toPorts(Path directory, List<Integer> ports) throws IOException {
        NamespaceRelay relay = new NamespaceRelay();
        for (int port : ports) {
            relay.serve(socket(directory, port), local(port));
        }
        return relay;
    }

    private static SocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static SocketAddress socket(Path directory, int port) {
        return UnixDomainSocketAddress.of(directory.resolve(String.valueOf(port)));
    }

    private void serve(SocketAddress from, SocketAddress to) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(
                from instanceof UnixDomainSocketAddress ? StandardProtocolFamily.UNIX : StandardProtocolFamily.INET);
        keep(server);
        server.bind(from);
        start(() -> {
            while (true) {
                SocketChannel caller = server.accept();
                keep(caller);
                if (!isCut) {
                    connect(caller, to);
                }
            }
        });
    }

    private void connect(SocketChannel caller, SocketAddress to) throws IOException {
        try {
            SocketChannel called = SocketChannel.open(to);
            keep(called);
            start(() -> pass(caller, called));
            start(() -> pass(called, caller));
        } catch (IOException e) {
            caller.close(); // the target is not listening; a later connection may succeed
        }
    }

    /** Copies bytes until either side closes the connection. */
    private void pass(SocketChannel from, SocketChannel to) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BUFFER);
        try {
            while (from.read(bytes) >= 0) {
                if (isCut) {
                    return;
                }
                bytes.flip();
                while (bytes.hasRemaining()) {
                    to.write(bytes);
                }
                bytes.clear();
            }
        } finally {
            if (!isCut) {
                from.close();
                to.close();
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // one side has closed the connection
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void keep(Channel channel) {
        synchronized (open) {
            open.add(channel);
        }
    }

    /** Simulates a network partition: stops forwarding without closing any connection. */
    public void cut() {
        isCut = true;
    }

    @Override
    public void close() throws IOException {
        synchronized (open) {
            for (Channel channel : open) {
                channel.close();
            }
        }
    }
}
