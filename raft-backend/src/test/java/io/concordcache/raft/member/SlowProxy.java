package io.concordcache.raft.member;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards connections between two ports of the loopback address, each at 1.5 MB a second at most. */
final class SlowProxy implements AutoCloseable {
    private static final int BYTES_PER_MILLI = 1500;

    private final ServerSocket server = new ServerSocket();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    SlowProxy(int from, int to) throws IOException {
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), from));
        start(() -> accept(to));
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "slow-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(int to) {
        try {
            while (true) {
                Socket caller = server.accept();
                sockets.add(caller);
                start(() -> serve(caller, to));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private static void serve(Socket caller, int to) {
        try (caller;
                Socket callee = new Socket(InetAddress.getLoopbackAddress(), to)) {
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            start(() -> copy(callee, caller));
            copy(caller, callee);
        } catch (IOException e) {
            // the member does not listen
        }
    }

    private static void copy(Socket from, Socket to) {
        byte[] buffer = new byte[64 << 10];
        try (to) {
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                to.getOutputStream().write(buffer, 0, read);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(read / BYTES_PER_MILLI));
            }
        } catch (IOException e) {
            // either side has closed
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
