package io.concordcache.raft.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Ports for test servers, from a block that this JVM has to itself. The operating system would give the ephemeral port of a stopped
 * member to an outgoing connection, or to a test in another JVM, whose cluster would then meet this one.
 */
public final class FreePorts {
    /** Below the ephemeral ports of Linux, macOS and Windows. */
    private static final int FIRST = 20_000;

    private static final int END = 32_000;
    private static final int BLOCK = 400;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** Stays reserved until the JVM ends. */
    private static Block shared;

    private static int handedOut;

    private FreePorts() {}

    /** Consecutive ports, which are reserved while the claim listens on the port before them. */
    public record Block(ServerSocket claim) implements AutoCloseable {
        public int first() {
            return claim.getLocalPort() + 1;
        }

        @Override
        public void close() throws IOException {
            claim.close();
        }
    }

    public static int port() {
        return port(LOOPBACK);
    }

    /** Returns a port that is free on this address now, and was not handed out recently. */
    static synchronized int port(InetAddress address) {
        if (shared == null) {
            shared = reserveBlock();
        }
        for (int tried = 1; tried < BLOCK; tried++) {
            int port = shared.first() + handedOut++ % (BLOCK - 1);
            if (isFree(address, port)) {
                return port;
            }
        }
        throw new IllegalStateException("cannot bind any port from " + shared.first() + " on " + address);
    }

    public static List<Integer> ports(int count) {
        return Stream.generate(FreePorts::port).limit(count).toList();
    }

    /** Returns {@code 127.0.0.1:port}. */
    public static String address() {
        return "127.0.0.1:" + port();
    }

    public static List<String> addresses(int count) {
        return Stream.generate(FreePorts::address).limit(count).toList();
    }

    /** Reserves a block whose ports are all free, for a test that computes its port numbers. */
    public static Block reserveBlock() {
        for (int base = FIRST; base < END; base += BLOCK) {
            try {
                Block block = new Block(new ServerSocket(base, 1, LOOPBACK));
                if (IntStream.range(block.first(), base + BLOCK).allMatch(port -> isFree(LOOPBACK, port))) {
                    return block;
                }
                block.close();
            } catch (BindException e) {
                // already reserved
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        throw new IllegalStateException("no " + BLOCK + " consecutive free ports between " + FIRST + " and " + END);
    }

    private static boolean isFree(InetAddress address, int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, address)) {
            return probe.isBound();
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
