package io.concordcache.spring.database;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;

/** Counts the round trips of PostgreSQL's driver, which include the statements that it runs by itself. */
public final class CountingSockets extends SocketFactory {
    static final String PARAMETER = "&socketFactory=" + CountingSockets.class.getName();

    private static final ThreadLocal<AtomicInteger> FLUSHES = ThreadLocal.withInitial(AtomicInteger::new);

    /** Returns the least of several runs, because a pool sometimes validates its connection. */
    static int roundTrips(Runnable work) {
        int least = Integer.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            FLUSHES.get().set(0);
            work.run();
            least = Math.min(least, FLUSHES.get().get());
        }
        return least;
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new BufferedOutputStream(super.getOutputStream()) {
                    @Override
                    public synchronized void flush() throws IOException {
                        FLUSHES.get().incrementAndGet();
                        super.flush();
                    }
                };
            }
        };
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException();
    }
}
