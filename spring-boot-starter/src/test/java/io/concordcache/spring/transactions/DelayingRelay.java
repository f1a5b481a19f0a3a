package io.concordcache.spring.transactions;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Forwards connections to a loopback port, and delays the responses without limiting their rate, as a long distance does. */
final class DelayingRelay implements AutoCloseable {
    private final ServerSocket server;
    private final ScheduledExecutorService deliveries = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    DelayingRelay(int port, int backendPort, Duration delay) throws IOException {
        server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        start(() -> {
            while (true) {
                Socket client = server.accept();
                start(() -> {
                    try (client;
                            Socket backend = new Socket(InetAddress.getLoopbackAddress(), backendPort)) {
                        start(() -> forward(backend, client, delay));
                        forward(client, backend, Duration.ZERO);
                    }
                });
            }
        });
    }

    private interface Loop {
        void run() throws IOException;
    }

    private static void start(Loop loop) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                loop.run();
            } catch (IOException | RejectedExecutionException e) {
                // a socket or the relay is closed
            }
        });
    }

    private void forward(Socket from, Socket to, Duration delay) throws IOException {
        sockets.add(from);
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[8192];
        for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
            byte[] bytes = Arrays.copyOf(buffer, count);
            var _ = deliveries.schedule(
                    () -> {
                        to.getOutputStream().write(bytes);
                        return true;
                    },
                    delay.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        deliveries.shutdownNow();
    }
}
