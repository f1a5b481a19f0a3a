package io.concordcache.raft.member.admin;

import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemberUsage;
import io.concordcache.raft.wire.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the usage of all members. A member that hangs delays only the first collection. Thread-safe. */
final class UsageCollector {
    private static final long WAIT_MILLIS = 1000;
    private static final long WAIT_FOR_SILENT_MILLIS = 50;

    private final Function<Member, CompletableFuture<Response>> query;

    /** The members that did not answer their last query in time. */
    private final Set<Member> silent = ConcurrentHashMap.newKeySet();

    UsageCollector(Function<Member, CompletableFuture<Response>> query) {
        this.query = query;
    }

    /** See {@link MemberUsage.Source#usage}. Two incarnations of a member count once. */
    Map<String, @Nullable MemberUsage> collect(Member self, MemberUsage own, List<Member> members) {
        silent.retainAll(members);
        Map<String, CompletableFuture<Response>> responses = new HashMap<>();
        responses.put(self.name(), CompletableFuture.completedFuture(new Response.Usage(own)));
        members.forEach(member -> responses.computeIfAbsent(member.name(), name -> ask(member)));
        Map<String, @Nullable MemberUsage> usage = new TreeMap<>();
        responses.forEach((name, response) ->
                usage.put(name, response.join() instanceof Response.Usage known ? known.usage() : null));
        return usage;
    }

    private CompletableFuture<Response> ask(Member member) {
        Response unknown = new Response.Done();
        boolean wasSilent = silent.contains(member);
        CompletableFuture<Response> answer = query.apply(member)
                .copy()
                .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    if (failure != null) {
                        silent.add(member);
                        return unknown;
                    }
                    silent.remove(member);
                    return response;
                });
        return wasSilent
                ? answer.copy().completeOnTimeout(unknown, WAIT_FOR_SILENT_MILLIS, TimeUnit.MILLISECONDS)
                : answer;
    }
}
