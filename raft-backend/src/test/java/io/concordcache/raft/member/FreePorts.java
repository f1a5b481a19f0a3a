package io.concordcache.raft.member;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports for test servers, from a block that this JVM has to itself. The operating system would give the ephemeral port of a stopped
 * member to a test in another JVM, and the two clusters would meet.
 */
final class FreePorts {
    /** Below the ephemeral ports of Linux, macOS and Windows. */
    private static final int FIRST = 20_000;

    private static final int END = 32_000;
    private static final int BLOCK = 400;

    /** Listens on the first port of the block until the JVM ends. */
    private static ServerSocket claim;

    private static int handedOut;

    private FreePorts() {}

    /** A port that is free on this address now, and was not handed out recently. */
    static synchronized int next(InetAddress address) throws IOException {
        if (claim == null) {
            claim = claimBlock();
        }
        for (int tried = 1; ; tried++) {
            int port = claim.getLocalPort() + 1 + handedOut++ % (BLOCK - 1);
            try (ServerSocket free = new ServerSocket(port, 1, address)) {
                return free.getLocalPort();
            } catch (BindException e) {
                if (tried == BLOCK) {
                    throw e;
                }
            }
        }
    }

    private static ServerSocket claimBlock() throws IOException {
        for (int first = FIRST; ; first += BLOCK) {
            try {
                return new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
            } catch (BindException e) {
                if (first + BLOCK == END) {
                    throw e;
                }
            }
        }
    }
}
