package io.concordcache.faults.operator;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Free loopback ports for one cluster. They lie below the ephemeral range, so that no outgoing connection takes the port of a
 * stopped member. The port before the first stays bound, which keeps concurrent runs apart.
 */
final class PortRange implements AutoCloseable {
    private static final int LOWEST = 21_000;
    private static final int HIGHEST = 30_000;
    private static final int SIZE = 200;

    private final ServerSocket lock;

    private PortRange(ServerSocket lock) {
        this.lock = lock;
    }

    static PortRange reserve() throws IOException {
        for (int base = LOWEST; base < HIGHEST; base += SIZE) {
            try {
                for (int port = base; port < base + SIZE; port++) {
                    bind(port).close();
                }
                return new PortRange(bind(base));
            } catch (BindException inUse) {
                continue;
            }
        }
        throw new IOException("no " + SIZE + " consecutive free ports between " + LOWEST + " and " + HIGHEST);
    }

    private static ServerSocket bind(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"));
    }

    int first() {
        return lock.getLocalPort() + 1;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
