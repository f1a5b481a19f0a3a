package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/** The running members, their connectivity, and the clock. */
final class SimulatedNetwork {
    final Random random;
    final SimulatedPolicies rules;
    final List<SimulatedMember> members = new ArrayList<>();
    final Set<List<SimulatedHost>> cuts = new HashSet<>();
    long now;
    long cutAt = Long.MIN_VALUE / 2;

    /** Null unless the run is traced. */
    private final List<String> trace;

    SimulatedNetwork(Random random, SimulatedPolicies rules, List<String> trace) {
        this.random = random;
        this.rules = rules;
        this.trace = trace;
    }

    void note(Supplier<String> event) {
        if (trace != null) {
            trace.add(now / 1_000_000 + " ms: " + event.get());
        }
    }

    /** Returns the member that the caller reaches at this member's address, or null. */
    SimulatedMember at(Member address, SimulatedMember caller) {
        for (SimulatedMember member : members) {
            if (member.self().port() == address.port()
                    && !member.isPaused
                    && (cuts.isEmpty() || !cuts.contains(List.of(caller.host, member.host)))) {
                return member;
            }
        }
        return null;
    }

    ProbeResult own(SimulatedMember member) {
        return member.here(null, rules, now);
    }

    /** One round of probes, as {@code PeerProber} sends them. */
    ProbeResults probe(SimulatedMember caller, boolean mayBeLate) {
        ProbeResult own = own(caller);
        Map<String, ProbeResult> answers = new LinkedHashMap<>();
        Set<String> asked = new HashSet<>(Set.of(caller.self().address()));
        List<Member> next = caller.policy.contacts(own, now);
        while (!next.isEmpty()) {
            for (Member contact : next) {
                String address = contact.address();
                SimulatedMember peer = asked.add(address) ? at(contact, caller) : null;
                if (peer != null) {
                    answers.put(address, answer(peer, caller, mayBeLate));
                }
            }
            next = rules.referrals(answers.values(), asked);
        }
        return new ProbeResults(own, answers);
    }

    private ProbeResult answer(SimulatedMember peer, SimulatedMember caller, boolean mayBeLate) {
        if (rules.hearsIntroductions()) {
            peer.introductions.recordProbe(
                    new PeerRequest.PeerIdentity(caller.self(), caller.directory.number, caller.policy.list()),
                    caller.directory.clusterId,
                    peer.directory.clusterId,
                    now);
        }
        return mayBeLate && peer.earlier != null && random.nextInt(8) == 0
                ? peer.earlier
                : peer.here(caller.self(), rules, now);
    }
}
