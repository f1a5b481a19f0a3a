package io.concordcache.raft.member.read;

import io.concordcache.raft.store.Member;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Keeps Ratis' connections to the other voters ready, so that an election does not wait for them. Opens a connection as
 * soon as a member responds, and replaces it when the member responds again after being unreachable. Ratis keeps a
 * connection through a partition, and TCP retransmits with exponential backoff, so after a ten-second partition the old
 * connection may stall for ten more.
 */
public final class PeerReconnector {
    /** Pings members and opens connections to them. */
    interface Links {
        CompletableFuture<?> ask(Member other);

        /**
         * Opens a connection. Does not wait.
         *
         * @param reconnect whether to close the previous connection first
         * @return a future that completes when the connection is open
         */
        CompletableFuture<?> connect(Member other, boolean reconnect);
    }

    private enum Connection {
        NONE,
        OPENING,
        OPEN,
        /** The member did not respond to the last ping. */
        SILENT
    }

    private static final long PING_WAIT_MILLIS = 200;

    private static final Set<Connection> SETTLED = EnumSet.of(Connection.OPEN, Connection.SILENT);

    private final Links links;
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();

    public PeerReconnector(Links links) {
        this.links = links;
    }

    /** Pings each member once. Does not wait for responses. */
    public void checkConnections(List<Member> others) {
        connections.keySet().retainAll(others.stream().map(Member::id).collect(Collectors.toSet()));
        for (Member other : others) {
            var _ = ping(other);
        }
    }

    /** Returns whether there is a connection to each member that responds. */
    public boolean areOpen(List<Member> others) {
        return others.stream().map(other -> connections.get(other.id())).allMatch(SETTLED::contains);
    }

    /** Returns whether this member did not respond to its last ping. */
    public boolean isSilent(Member other) {
        return connections.get(other.id()) == Connection.SILENT;
    }

    /**
     * Pings the members that have no connection, which opens one if they respond. Does not wait.
     *
     * @return {@link #areOpen} after the responses, or after a short time. Until then, a member that has just restarted counts as silent
     */
    public CompletableFuture<Boolean> openMissing(List<Member> others) {
        return CompletableFuture.allOf(others.stream()
                        .filter(other -> connections.get(other.id()) != Connection.OPEN)
                        .map(this::ping)
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(PING_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .handle((none, failure) -> areOpen(others));
    }

    private CompletableFuture<?> ping(Member other) {
        return links.ask(other).whenComplete((answer, failure) -> {
            if (failure != null) {
                connections.put(other.id(), Connection.SILENT);
            } else {
                onResponse(other);
            }
        });
    }

    private void onResponse(Member other) {
        Connection before = connections.getOrDefault(other.id(), Connection.NONE);
        if (before == Connection.OPEN || before == Connection.OPENING) {
            return;
        }
        connections.put(other.id(), Connection.OPENING);
        var _ = links.connect(other, before == Connection.SILENT)
                .whenComplete((open, failure) -> connections.replace(
                        other.id(), Connection.OPENING, failure == null ? Connection.OPEN : Connection.NONE));
    }
}
