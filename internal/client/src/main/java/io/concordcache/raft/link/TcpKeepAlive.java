package io.concordcache.raft.link;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketOption;
import java.util.Map;

/**
 * Detects half-open connections within a minute. A peer that abandons a connection during a partition cannot say so; with the
 * system's default, that connection would hold a thread and its buffers for two hours.
 */
final class TcpKeepAlive {
    /**
     * Seconds, seconds and probes. Looked up by name, because not every platform or runtime image has {@code jdk.net}'s
     * options.
     */
    private static final Map<String, Integer> OPTIONS =
            Map.of("TCP_KEEPIDLE", 20, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 8);

    private TcpKeepAlive() {}

    static void enable(Socket socket) throws IOException {
        socket.setKeepAlive(true);
        for (SocketOption<?> option : socket.supportedOptions()) {
            Integer value = OPTIONS.get(option.name());
            if (value != null) {
                set(socket, option, value);
            }
        }
    }

    private static <T> void set(Socket socket, SocketOption<T> option, Integer value) throws IOException {
        socket.setOption(option, option.type().cast(value));
    }
}
