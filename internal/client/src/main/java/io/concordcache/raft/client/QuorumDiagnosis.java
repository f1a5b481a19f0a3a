package io.concordcache.raft.client;

import io.concordcache.raft.link.NotSentException;
import io.concordcache.raft.link.RefusedLinkException;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tells a missing quorum from an unresponsive member. Requests time out in both cases, but a member without a quorum responds to probes. */
final class QuorumDiagnosis {
    private QuorumDiagnosis() {}

    /** Returns why the sender of a recent probe response cannot serve; null if nothing indicates a missing quorum. */
    static @Nullable String of(Response.ProbeResult here, Predicate<Member> isUnreachable) {
        List<Member> silent = here.members().stream()
                .filter(voter -> !voter.equals(here.member()) && isUnreachable.test(voter))
                .toList();
        String problem = here.status().problem();
        String report = problem == null ? "" : "; it reports: " + problem;
        if (!silent.isEmpty() && 2 * silent.size() >= here.members().size()) {
            return "no quorum: " + here.member() + " responds, but of "
                    + here.members().size() + " voters, " + silent + " do not" + report;
        }
        if (here.leader() != null) {
            return null;
        }
        return here.members().equals(List.of(here.member()))
                ? "the server " + here.member() + " responds, but does not serve" + report
                : "no quorum: " + here.member() + " responds, but knows no leader" + report;
    }

    /** Describes a member that has not responded, which says nothing about a quorum. */
    static String noResponse(Member member, @Nullable Throwable cause) {
        boolean isUnreachable = cause instanceof NotSentException && !RefusedLinkException.isCauseOf(cause);
        String why = cause == null ? null : cause.getMessage();
        return "the server " + member + (isUnreachable ? " is unreachable" : " does not respond")
                + (why == null ? "" : " (" + why + ")");
    }
}
