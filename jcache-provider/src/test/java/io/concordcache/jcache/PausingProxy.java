package io.concordcache.jcache;

import io.concordcache.raft.log.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;

/** Forwards loopback connections to a port, and can make that server appear paused. */
final class PausingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Socket> callers = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    PausingProxy(int port) throws IOException {
        start(() -> {
            while (true) {
                Socket caller = server.accept();
                callers.add(caller);
                start(() -> {
                    try (caller;
                            Socket callee = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        start(() -> copy(callee, caller));
                        return copy(caller, callee);
                    }
                });
            }
        });
    }

    /** Runs a task until its socket is closed. */
    private static void start(Callable<Void> task) {
        DaemonThreads.newThread("pausing-proxy", new FutureTask<>(task)).start();
    }

    private Void copy(Socket from, Socket to) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[64 << 10];
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                resumed.join();
                to.getOutputStream().write(buffer, 0, read);
            }
        }
        return null;
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    void pause() {
        resumed = new CompletableFuture<>();
    }

    void resume() {
        resumed.complete(null);
    }

    void disconnect() throws IOException {
        for (Socket caller : callers.toArray(Socket[]::new)) {
            caller.close();
        }
    }

    @Override
    public void close() throws IOException {
        resume();
        server.close();
        disconnect();
    }
}
