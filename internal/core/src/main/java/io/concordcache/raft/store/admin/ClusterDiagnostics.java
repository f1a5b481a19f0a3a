package io.concordcache.raft.store.admin;

import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.MemberDiagnostics.Connection;
import io.concordcache.raft.store.metrics.CertificateValidity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines the members' diagnostics for the status command and the console. Internal to Concord.
 *
 * @param members by member name; lacks those that did not respond
 * @param unlisted the names of the members that have reported their status, but no diagnostics
 */
public record ClusterDiagnostics(Map<String, MemberDiagnostics> members, List<String> unlisted, long nowMillis) {
    /** A rolling restart of five members causes fewer changes of the leader than this. */
    private static final int MANY_ELECTIONS = 10;

    private static final long SLOW_ACKNOWLEDGEMENT_MILLIS = 100;

    /**
     * A client with all its connections. One that has not introduced itself appears once for each connection.
     *
     * @param address that of one connection; null unless the caller has the access role {@code admin}
     * @param release null if unknown
     * @param members the names of those that it is connected to
     */
    public record Client(
            @Nullable String address,
            @Nullable String release,
            List<String> members,
            long writeDelayMillis,
            List<CertificateValidity> certificates) {
        /** Returns whether writes have waited for it noticeably in the last minute. */
        public boolean delaysWrites() {
            return writeDelayMillis >= SLOW_ACKNOWLEDGEMENT_MILLIS;
        }

        private Client plus(Client other) {
            return new Client(
                    address,
                    release,
                    Stream.concat(members.stream(), other.members.stream())
                            .distinct()
                            .toList(),
                    Math.max(writeDelayMillis, other.writeDelayMillis),
                    certificates);
        }
    }

    public ClusterDiagnostics {
        members = new TreeMap<>(members);
        unlisted = List.copyOf(unlisted);
    }

    /** Asks the members that have reported their status. Blocks. */
    public static ClusterDiagnostics of(ClusterAdmin admin, ClusterStatus status) {
        Map<String, MemberDiagnostics> byName = new TreeMap<>();
        List<String> unlisted = List.of();
        if (admin instanceof MemberDiagnostics.Source source) {
            List<String> ids = ConcordRelease.respondingIds(status);
            source.diagnostics(ids).forEach((id, member) -> byName.put(Member.nameOf(id), member));
            unlisted = ids.stream()
                    .map(Member::nameOf)
                    .filter(name -> !byName.containsKey(name))
                    .toList();
        }
        return new ClusterDiagnostics(byName, unlisted, System.currentTimeMillis());
    }

    /** Returns a copy for a caller without the access role {@code admin}. */
    public ClusterDiagnostics withoutAddresses() {
        Map<String, MemberDiagnostics> hidden = new TreeMap<>();
        members.forEach((name, member) -> hidden.put(name, member.withoutAddresses()));
        return new ClusterDiagnostics(hidden, unlisted, nowMillis);
    }

    /** Returns the clients, beginning with those that delay writes. */
    public List<Client> clients() {
        Map<Object, Client> clients = new LinkedHashMap<>();
        members.forEach((name, member) -> {
            for (Connection each : member.clients()) {
                clients.merge(
                        Objects.requireNonNullElseGet(each.client(), Object::new),
                        new Client(
                                each.address(),
                                each.release(),
                                List.of(name),
                                each.writeDelayMillis(),
                                each.certificates()),
                        Client::plus);
            }
        });
        return clients.values().stream()
                .sorted(Comparator.comparing((Client client) -> !client.delaysWrites())
                        .thenComparing(client -> String.valueOf(client.address)))
                .toList();
    }

    /** Returns the most changes of the leader that a member has seen in the last hour; null if none has reported them. */
    public @Nullable Long recentElections() {
        return members.values().stream()
                .map(MemberDiagnostics::recentElections)
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /** Returns when the first of a member's certificates expires, in ISO 8601; null without TLS, or if it is unknown. */
    public @Nullable String firstExpiry(String member) {
        MemberDiagnostics known = members.get(member);
        return known == null ? null : firstExpiry(known.certificates());
    }

    /** Returns when the first of these certificates expires, in ISO 8601; null if there are none. */
    public static @Nullable String firstExpiry(List<CertificateValidity> certificates) {
        return certificates.stream()
                .min(Comparator.comparingLong(CertificateValidity::untilMillis))
                .map(first -> first.until().toString())
                .orElse(null);
    }

    /** Returns what needs an operator although the cluster serves, each with its remedy. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        Map<CertificateValidity, List<String>> expiring = new LinkedHashMap<>();
        members.forEach((name, member) -> addExpiring(member.certificates(), "member " + name, expiring));
        for (Client client : clients()) {
            addExpiring(
                    client.certificates, client.address == null ? "a client" : "client " + client.address, expiring);
        }
        expiring.forEach((certificate, nodes) -> warnings.add("the TLS "
                + certificate.kind().label() + " of " + nodes.get(0)
                + (nodes.size() > 1 ? " and " + (nodes.size() - 1) + " more of the members and clients" : "") + " "
                + certificate.describe(nowMillis)
                + ", after which new connections fail; renew it as docs/security.md#renewing-certificates describes"));
        Long elections = recentElections();
        if (elections != null && elections >= MANY_ELECTIONS) {
            warnings.add("the leader has changed " + elections
                    + " times in the last hour; check for GC pauses, CPU starvation, a slow disk or packet loss");
        }
        if (members.values().stream()
                .anyMatch(member -> member.twoVoterMillis() >= MemberDiagnostics.TWO_VOTER_GRACE.toMillis())) {
            warnings.add(MemberDiagnostics.TWO_VOTER_WARNING);
        }
        if (!unlisted.isEmpty()) {
            warnings.add("the clients and certificates of " + String.join(", ", unlisted)
                    + " are not listed; a member reports them if it runs release 0.7.0 or newer and responds in time");
        }
        members.forEach((name, member) -> {
            if (member.clients().size() >= MemberDiagnostics.MAX_CLIENTS) {
                warnings.add("only " + MemberDiagnostics.MAX_CLIENTS + " clients of " + name
                        + " are listed, beginning with the slowest");
            }
        });
        return warnings;
    }

    private void addExpiring(
            List<CertificateValidity> certificates, String node, Map<CertificateValidity, List<String>> expiring) {
        certificates.stream()
                .filter(certificate -> certificate.isExpiring(nowMillis))
                .forEach(certificate -> expiring.computeIfAbsent(certificate, _ -> new ArrayList<>())
                        .add(node));
    }
}
