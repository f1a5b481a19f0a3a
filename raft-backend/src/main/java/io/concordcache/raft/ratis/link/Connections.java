package io.concordcache.raft.ratis.link;

import io.concordcache.raft.tls.Security;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the inbound connections of a member. Closed connections are detected, and need not be reported. Not
 * thread-safe.
 */
final class Connections {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Security.Limits limits;
    private final Map<InetAddress, Set<SocketChannel>> open = new HashMap<>();
    private int count;
    private long lastPurge = System.nanoTime();

    Connections(Security.Limits limits) {
        this.limits = limits;
    }

    /** Admits a connection; returns false if a limit is reached. */
    boolean add(SocketChannel connection) {
        InetAddress from = connection.socket().getInetAddress();
        if (isFull(from)) {
            forgetClosed();
        }
        if (from == null || isFull(from)) {
            return false;
        }
        open.computeIfAbsent(from, unknown -> new HashSet<>()).add(connection);
        count++;
        return true;
    }

    private boolean isFull(InetAddress from) {
        Set<SocketChannel> ofIt = open.get(from);
        return count >= limits.connections() || (ofIt != null && ofIt.size() >= limits.connectionsPerAddress());
    }

    /** Stops counting closed connections. Call it periodically; it does nothing if it ran recently. */
    void forgetClosed() {
        long now = System.nanoTime();
        if (now - lastPurge < PAUSE_NANOS) {
            return;
        }
        lastPurge = now;
        count = 0;
        for (Iterator<Set<SocketChannel>> all = open.values().iterator(); all.hasNext(); ) {
            Set<SocketChannel> ofOne = all.next();
            ofOne.removeIf(connection -> !connection.isOpen());
            count += ofOne.size();
            if (ofOne.isEmpty()) {
                all.remove();
            }
        }
    }
}
