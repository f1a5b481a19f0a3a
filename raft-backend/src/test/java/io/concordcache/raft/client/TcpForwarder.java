package io.concordcache.raft.client;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A mapped port on the loopback address; with {@link #switchTo} a TCP load balancer, with {@link #blockClients} a firewall. */
public final class TcpForwarder implements AutoCloseable {
    /**
     * The cluster name for clients. On loopback nothing else tells their connections from those of members; the forwarder replaces it
     * with the real name, which has the same length.
     */
    public static final String CLIENT_CLUSTER = "outside";

    private final ServerSocket server = new ServerSocket();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private volatile Member backend;

    private volatile boolean blocksClients;

    public TcpForwarder(Member backend) throws IOException {
        this(0, backend);
    }

    public TcpForwarder(int port, Member backend) throws IOException {
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        this.backend = backend;
        start(this::accept);
    }

    /** The address to give to a client. */
    public Member address() {
        return Member.parse("127.0.0.1:" + server.getLocalPort());
    }

    /** Applies to new connections. */
    public void switchTo(Member next) {
        backend = next;
    }

    /** Closes each client connection before the backend sees a request. */
    public void blockClients() {
        blocksClients = true;
    }

    public void admitClients() {
        blocksClients = false;
    }

    public void dropConnections() throws IOException {
        for (Socket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
            socket.close();
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "tcp-forwarder");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = server.accept();
                sockets.add(caller);
                start(() -> serve(caller, backend));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void serve(Socket caller, Member to) {
        try (caller;
                Socket callee = new Socket(to.host(), to.port())) {
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            start(() -> copy(callee, caller));
            copy(caller, callee);
        } catch (IOException e) {
            // the member does not listen
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[64 << 10];
        try (to) {
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                String text = new String(buffer, 0, read, StandardCharsets.ISO_8859_1);
                if (blocksClients && text.contains(CLIENT_CLUSTER)) {
                    return;
                }
                to.getOutputStream()
                        .write(text.replace(CLIENT_CLUSTER, "concord").getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException e) {
            // either side has closed
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        dropConnections();
    }
}
