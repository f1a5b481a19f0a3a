package io.concordcache.raft.member.memory;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.memory.DataBounds;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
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
 * Tracks the data limits of the other members. The leader polls them every second. Other voters poll every ten seconds,
 * so that once elected they know the limit of a member that is down. Thread-safe; does not block.
 */
public final class PeerDataLimits {
    public static final long POLL_MILLIS = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The interval for followers. */
    private static final long SLOW_POLL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Report(String member, DataBounds bounds, long nanos) {}

    private final @Nullable Member self;
    private final MemoryBudget budget;
    private final MemberChannels channels;
    /** By member id. Guarded by this. */
    private final Map<String, Report> reports = new HashMap<>();
    /** Ids of the members with a request in flight. Guarded by this. */
    private final Set<String> asked = new HashSet<>();

    /** A copy of the reports, for readers without a lock. */
    private volatile List<Report> known = List.of();

    /** @param self null on a single node */
    public PeerDataLimits(@Nullable Member self, MemoryBudget budget, MemberChannels channels) {
        this.self = self;
        this.budget = budget;
        this.channels = channels;
    }

    /** Returns the lowest known limit, including this member's, for entries with this surplus. */
    public DataLimit lowest(long surplusBytes) {
        DataBounds own = budget.dataBounds();
        long limit = own.limit(surplusBytes);
        long peak = own.peakBytes();
        String member = self == null ? "" : self.name();
        for (Report report : known) {
            DataBounds bounds = report.bounds();
            peak = Math.min(peak, bounds.peakBytes());
            if (bounds.limit(surplusBytes) < limit) {
                limit = bounds.limit(surplusBytes);
                member = report.member();
            }
        }
        return new DataLimit(limit, peak, member);
    }

    public MemoryUse own() {
        return budget.use();
    }

    /** Requests another member's memory use; empty if it does not respond. */
    public CompletableFuture<Optional<MemoryUse>> useOf(Member member) {
        return channels.call(member, new StatusRequest.Memory(), TIMEOUT)
                .handle((response, failure) ->
                        response instanceof Response.Memory memory ? Optional.of(memory.use()) : Optional.empty());
    }

    /** On the leader: polls these members, and forgets all others. */
    public void refresh(List<Member> members) {
        due(members, 0).forEach(this::poll);
    }

    /** On a follower: polls those of these members that have not responded lately, and forgets all others. */
    public void refreshStale(List<Member> members) {
        due(members, SLOW_POLL_NANOS).forEach(this::poll);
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
                    Report last = reports.get(member.id());
                    return last == null || now - last.nanos() >= maxAgeNanos;
                })
                .toList();
        due.forEach(member -> asked.add(member.id()));
        return due;
    }

    private void poll(Member member) {
        var _ = channels.call(member, new StatusRequest.Memory(), TIMEOUT)
                .whenComplete((response, failure) -> onResponse(member, response));
    }

    private synchronized void onResponse(Member member, @Nullable Response response) {
        asked.remove(member.id());
        if (response instanceof Response.Memory memory) {
            reports.put(member.id(), new Report(member.name(), memory.bounds(), System.nanoTime()));
        }
        update();
    }

    private void update() {
        known = List.copyOf(reports.values());
    }
}
