package io.concordcache.raft.store.admin;

import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.metrics.CertificateValidity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one member knows beyond its status that an upgrade or an incident needs. Internal to Concord.
 *
 * @param clients its clients' connections, at most {@link #MAX_CLIENTS}; those that delay writes most come first
 * @param recentElections the changes of the leader that it has seen in the last hour
 * @param twoVoterMillis for how long it has seen exactly two voters; 0 if their number differs
 * @param certificates empty without TLS
 */
public record MemberDiagnostics(
        List<Connection> clients, long recentElections, long twoVoterMillis, List<CertificateValidity> certificates) {
    public static final int MAX_CLIENTS = 1000;

    /** A rollout has two voters for less than this. */
    public static final Duration TWO_VOTER_GRACE = Duration.ofMinutes(5);

    public static final String TWO_VOTER_WARNING =
            "the cluster has exactly two voters, so it stops if either fails, and may then need"
                    + " 'concord members recover'. Run three members, or use one server or no server instead; see docs/deploy.md#choose-a-set-up";

    /** Implemented by the {@link ClusterAdmin} of a member and of a client. */
    public interface Source {
        /**
         * Returns the diagnostics of the reporting member and of those with these ids, by id. Omits those that do not respond in time.
         * Blocks, and needs no quorum.
         */
        Map<String, MemberDiagnostics> diagnostics(List<String> ids);
    }

    /**
     * A client's connection to a member.
     *
     * @param client a name that is the same on all its connections; null unless it has introduced itself
     * @param address null unless the caller has the access role {@code admin}
     * @param release as the client has named it; null unless it has introduced itself
     * @param writeDelayMillis the longest that it has taken to acknowledge an invalidation in the last minute
     */
    public record Connection(
            @Nullable String client,
            @Nullable String address,
            @Nullable String release,
            long writeDelayMillis,
            List<CertificateValidity> certificates) {
        public Connection {
            certificates = List.copyOf(certificates);
        }
    }

    public MemberDiagnostics {
        clients = List.copyOf(clients);
        certificates = List.copyOf(certificates);
    }

    /** Returns a copy for a caller without the access role {@code admin}. */
    public MemberDiagnostics withoutAddresses() {
        return new MemberDiagnostics(
                clients.stream()
                        .map(each -> new Connection(
                                each.client, null, each.release, each.writeDelayMillis, each.certificates))
                        .toList(),
                recentElections,
                twoVoterMillis,
                certificates);
    }
}
