package io.concordcache.raft.member.admin;

import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Collects what the members have counted: their usage, and their activity for a status. Thread-safe. */
final class UsageCollector {
    private static final long WAIT_MILLIS = 1000;
    private static final long WAIT_FOR_SILENT_MILLIS = 50;
    private static final Response UNKNOWN = new Response.Done();

    private final BiFunction<Member, Request, CompletableFuture<Response>> query;

    /** The members that did not answer their last usage query in time. */
    private final Set<Member> silent = ConcurrentHashMap.newKeySet();

    UsageCollector(BiFunction<Member, Request, CompletableFuture<Response>> query) {
        this.query = query;
    }

    /** See {@link MemberUsage.Source#usage}. Two incarnations of a member count once. A member that hangs delays only the first call. */
    Map<String, @Nullable MemberUsage> collect(Member self, MemberUsage own, List<Member> members) {
        silent.retainAll(members);
        Map<String, CompletableFuture<Response>> responses = new HashMap<>();
        responses.put(self.name(), CompletableFuture.completedFuture(new Response.Usage(own)));
        members.forEach(member -> responses.computeIfAbsent(member.name(), name -> askForUsage(member)));
        Map<String, @Nullable MemberUsage> usage = new TreeMap<>();
        responses.forEach((name, response) ->
                usage.put(name, response.join() instanceof Response.Usage known ? known.usage() : null));
        return usage;
    }

    private CompletableFuture<Response> askForUsage(Member member) {
        boolean wasSilent = silent.contains(member);
        CompletableFuture<Response> answer = query.apply(member, new StatusRequest.Usage())
                .copy()
                .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        silent.add(member);
                        return UNKNOWN;
                    }
                    silent.remove(member);
                    return response;
                });
        return wasSilent
                ? answer.copy().completeOnTimeout(UNKNOWN, WAIT_FOR_SILENT_MILLIS, TimeUnit.MILLISECONDS)
                : answer;
    }

    /**
     * Asks for the members' client activity and use of regions, and the leader's slow followers, without blocking. The result adds them to a
     * status, and blocks for the rest of the timeout at most.
     */
    UnaryOperator<ClusterStatus> askForActivity(
            Member self, Response.Activity own, List<Member> members, Duration timeout) {
        Map<String, CompletableFuture<Response>> responses = new HashMap<>();
        responses.put(self.id(), CompletableFuture.completedFuture(own));
        for (Member member : members) {
            responses.computeIfAbsent(
                    member.id(),
                    id -> query.apply(member, new StatusRequest.Activity())
                            .exceptionally(failure -> UNKNOWN)
                            .completeOnTimeout(UNKNOWN, timeout.toNanos(), TimeUnit.NANOSECONDS));
        }
        return status -> withActivity(status, responses);
    }

    private static ClusterStatus withActivity(
            ClusterStatus status, Map<String, CompletableFuture<Response>> responses) {
        Response.Activity leader = awaitActivity(responses.get(status.leader()));
        Map<String, Long> slow = leader == null ? Map.of() : leader.slowFollowers();
        return status.withMembers(status.members().stream()
                .map(member -> withActivity(member, responses, slow))
                .toList());
    }

    private static MemberStatus withActivity(
            MemberStatus member, Map<String, CompletableFuture<Response>> responses, Map<String, Long> slow) {
        if (member.role() == ClusterStatus.Role.UNREACHABLE) {
            return member;
        }
        Response.Activity response = awaitActivity(responses.get(member.member().id()));
        Long millis = slow.get(member.member().id());
        return member.withActivity(
                response == null ? null : response.clients(),
                millis == null
                        ? null
                        : "slow: acknowledges writes " + millis
                                + " ms after the quorum, so it gets no read lease; check its disk, network and CPU",
                response == null ? Map.of() : response.regions());
    }

    private static Response.@Nullable Activity awaitActivity(@Nullable CompletableFuture<Response> response) {
        return response != null && response.join() instanceof Response.Activity activity ? activity : null;
    }
}
