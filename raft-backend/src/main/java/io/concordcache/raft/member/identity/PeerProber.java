package io.concordcache.raft.member.identity;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.membership.ProbeResults;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Probes other members for their state. Each call blocks for up to a second per round. Thread-safe. */
public final class PeerProber {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The seeds, the members that they name, and the members that those name. */
    private static final int MAX_ROUNDS = 3;

    /**
     * The outcome of the probes.
     *
     * @param refusals by address, why a member rejected the probe, such as a different cluster name
     */
    public record Result(ProbeResults peers, Map<String, String> refusals) {}

    private final MemberChannels channels;
    private final Supplier<Response.ProbeResult> own;

    public PeerProber(MemberChannels channels, Supplier<Response.ProbeResult> own) {
        this.channels = channels;
        this.own = own;
    }

    /** Probes these members and those that they name. */
    public Result discover(List<Member> contacts) {
        return probe(contacts, MAX_ROUNDS);
    }

    /** Returns the ids of the members that respond with the expected identity. This member is not probed. */
    public Set<String> reachableIds(Membership membership) {
        return probe(membership.all(), 1).peers().reachableIds(membership);
    }

    private Result probe(List<Member> contacts, int rounds) {
        Response.ProbeResult before = own.get();
        PeerRequest.Probe probe = new PeerRequest.Probe(
                new PeerRequest.PeerIdentity(before.member(), before.incarnation(), before.configuredMembers()), true);
        Set<String> asked = new HashSet<>(Set.of(before.member().address()));
        Map<String, Response.ProbeResult> answers = new LinkedHashMap<>();
        Map<String, String> refusals = new HashMap<>();
        List<Member> next = contacts;
        for (int round = 0; round < rounds && !next.isEmpty(); round++) {
            Map<String, CompletableFuture<Response>> calls = new LinkedHashMap<>();
            for (Member contact : next) {
                if (asked.add(contact.address())) {
                    calls.put(contact.address(), channels.call(contact, probe, TIMEOUT));
                }
            }
            calls.forEach((address, call) -> {
                Response response = call.handle((answer, failure) -> answer)
                        .completeOnTimeout(null, 2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
                if (response instanceof Response.ProbeResult here) {
                    answers.put(address, here);
                } else if (response instanceof Response.Failed failed
                        && failed.kind() == Response.Failed.Kind.REJECTED) {
                    refusals.put(address, failed.message());
                }
            });
            next = ProbeResults.referrals(answers.values(), asked);
        }
        // Read the local state last: a decision must not rest on a log or a leader that this member no longer has.
        return new Result(new ProbeResults(own.get(), answers), refusals);
    }
}
