package io.concordcache.raft.member.read;

import io.concordcache.raft.store.Member;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps Ratis' connections to the other voters ready, so that an election does not wait for them. It has one opened as soon as
 * a member answers, and another when it answers again after it did not: Ratis keeps a connection through a cut, and TCP sends
 * again in ever longer intervals, so that after a cut of ten seconds nothing may pass for ten more.
 */
public final class PeerReconnector {
    /** What is asked and told. */
    interface Links {
        CompletableFuture<?> ask(Member other);

        /**
         * Does not wait.
         *
         * @param anew whether the connection of before is given up
         * @return completes when the connection is there
         */
        CompletableFuture<?> connect(Member other, boolean anew);
    }

    private enum Connection {
        NONE,
        OPENING,
        OPEN,
        /** The member did not answer the last time. */
        SILENT
    }

    private static final Set<Connection> SETTLED = EnumSet.of(Connection.OPEN, Connection.SILENT);

    private final Links links;
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();

    public PeerReconnector(Links links) {
        this.links = links;
    }

    /** Asks each once. Does not wait for answers. */
    public void look(List<Member> others) {
        connections.keySet().retainAll(others.stream().map(Member::id).collect(Collectors.toSet()));
        for (Member other : others) {
            var unused = links.ask(other).whenComplete((answer, failure) -> {
                if (failure != null) {
                    connections.put(other.id(), Connection.SILENT);
                } else {
                    answers(other);
                }
            });
        }
    }

    /** Whether there is a connection to each of those that answer. */
    public boolean areOpen(List<Member> others) {
        return others.stream().map(other -> connections.get(other.id())).allMatch(SETTLED::contains);
    }

    private void answers(Member other) {
        Connection before = connections.getOrDefault(other.id(), Connection.NONE);
        if (before == Connection.OPEN || before == Connection.OPENING) {
            return;
        }
        connections.put(other.id(), Connection.OPENING);
        var unused = links.connect(other, before == Connection.SILENT)
                .whenComplete((open, failure) -> connections.replace(
                        other.id(), Connection.OPENING, failure == null ? Connection.OPEN : Connection.NONE));
    }
}
