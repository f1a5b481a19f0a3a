package io.concordcache.raft.member.admin;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Collects the members' client activity and use of regions, and the leader's slow followers, for one status. */
final class ActivityCollector {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final Map<String, CompletableFuture<Response>> responses = new HashMap<>();

    /** Queries the other members, without blocking. */
    ActivityCollector(
            Member self, Response.Activity own, List<Member> members, MemberChannels channels, Duration timeout) {
        responses.put(self.id(), CompletableFuture.completedFuture(own));
        Response unknown = new Response.Done();
        for (Member member : members) {
            responses.computeIfAbsent(
                    member.id(),
                    id -> channels.call(member, new Request.Activity(), CALL_TIMEOUT)
                            .exceptionally(failure -> unknown)
                            .completeOnTimeout(unknown, timeout.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    /** Blocks for the rest of the timeout at most. */
    ClusterStatus addTo(ClusterStatus status) {
        Response.Activity leader = responseOf(status.leader());
        Map<String, Long> slow = leader == null ? Map.of() : leader.slowFollowers();
        return status.withMembers(
                status.members().stream().map(member -> addTo(member, slow)).toList());
    }

    private MemberStatus addTo(MemberStatus member, Map<String, Long> slow) {
        if (member.role() == ClusterStatus.Role.UNREACHABLE) {
            return member;
        }
        Response.Activity response = responseOf(member.member().id());
        Long millis = slow.get(member.member().id());
        return member.withActivity(
                response == null ? null : response.clients(),
                millis == null
                        ? null
                        : "slow: acknowledges writes " + millis
                                + " ms after the quorum, so it gets no read lease; check its disk, network and CPU",
                response == null ? Map.of() : response.regions());
    }

    private Response.@Nullable Activity responseOf(@Nullable String id) {
        CompletableFuture<Response> response = responses.get(id);
        return response != null && response.join() instanceof Response.Activity activity ? activity : null;
    }
}
