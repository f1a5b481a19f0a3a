package io.concordcache.raft.member;

import io.concordcache.raft.ratis.link.Channels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The data limits of the other members. The leader asks all of them each second. Other voters ask each member once, so that they know
 * the limit of one that is down when they are elected. Thread-safe; does not block.
 */
final class MemberBudgets {
    static final long POLL_MILLIS = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A member of release 0.2.0 has no budget, and may have been upgraded after this time. */
    private static final long OLD_RELEASE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** @param limit null if the member has none */
    private record Report(@Nullable DataLimit limit, long nanos) {}

    private final @Nullable Member self;
    private final MemoryBudget budget;
    private final Channels channels;
    /** By member id. Guarded by this. */
    private final Map<String, Report> reports = new HashMap<>();
    /** Ids of the members whose answer is awaited. Guarded by this. */
    private final Set<String> asked = new HashSet<>();

    private volatile @Nullable DataLimit lowestOfOthers;

    /** @param self null on a single node */
    MemberBudgets(@Nullable Member self, MemoryBudget budget, Channels channels) {
        this.self = self;
        this.budget = budget;
        this.channels = channels;
    }

    /** The lowest limit that is known, this member's included. */
    DataLimit lowest() {
        DataLimit others = lowestOfOthers;
        long own = budget.dataLimit();
        return others != null && others.bytes() < own ? others : new DataLimit(own, self == null ? "" : self.name());
    }

    MemoryUse own() {
        return budget.use();
    }

    /** Asks another member now; empty if it does not answer or has no budget. */
    CompletableFuture<Optional<MemoryUse>> useOf(Member member) {
        return channels.call(member, new Request.Memory(), TIMEOUT)
                .handle((response, failure) ->
                        response instanceof Response.Memory memory ? Optional.of(memory.use()) : Optional.empty());
    }

    /** As the leader: asks these members, and forgets all others. */
    void refresh(List<Member> members) {
        due(members, 0).forEach(this::ask);
    }

    /** As a follower: asks those of these members that have never answered, and forgets all others. */
    void complete(List<Member> members) {
        due(members, Long.MAX_VALUE).forEach(this::ask);
    }

    private synchronized List<Member> due(List<Member> members, long maxAgeNanos) {
        if (!members.isEmpty()) { // else the Raft server is restarting
            reports.keySet().retainAll(members.stream().map(Member::id).toList());
            update();
        }
        long now = System.nanoTime();
        List<Member> due = members.stream()
                .filter(member -> !member.equals(self) && !asked.contains(member.id()))
                .filter(member -> {
                    Report known = reports.get(member.id());
                    return known == null
                            || now - known.nanos() >= (known.limit() == null ? OLD_RELEASE_NANOS : maxAgeNanos);
                })
                .toList();
        due.forEach(member -> asked.add(member.id()));
        return due;
    }

    private void ask(Member member) {
        var unused = channels.call(member, new Request.Memory(), TIMEOUT)
                .whenComplete((response, failure) -> answered(member, response));
    }

    private synchronized void answered(Member member, @Nullable Response response) {
        asked.remove(member.id());
        if (response instanceof Response.Memory memory) {
            DataLimit limit = new DataLimit(memory.use().dataLimitBytes(), member.name());
            reports.put(member.id(), new Report(limit, System.nanoTime()));
        } else if (Channels.isNotUnderstood(response)) {
            reports.put(member.id(), new Report(null, System.nanoTime()));
        }
        update();
    }

    private void update() {
        DataLimit lowest = null;
        for (Report report : reports.values()) {
            DataLimit limit = report.limit();
            if (limit != null && (lowest == null || limit.bytes() < lowest.bytes())) {
                lowest = limit;
            }
        }
        lowestOfOthers = lowest;
    }
}
