package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client's probe for a quorum: sends a linearizable read to all known members in parallel, so that an unresponsive
 * one delays nothing.
 */
final class ServerProbe implements CircuitBreaker.Probe {
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerPool servers;
    private final MemberChannels channels;
    private final Duration attempt;
    private final CountDownLatch answered = new CountDownLatch(1);
    private final Map<Member, CompletableFuture<?>> asked = new HashMap<>();
    private final Map<Member, String> failures = new ConcurrentHashMap<>();
    private long nextRound = System.nanoTime();

    /**
     * @param attempt the timeout per member; no shorter than that of other calls, because a timeout closes their shared
     *     connection
     */
    ServerProbe(ServerPool servers, MemberChannels channels, Duration attempt) {
        this.servers = servers;
        this.channels = channels;
        this.attempt = attempt;
    }

    @Override
    public boolean await(long nanos) {
        long now = System.nanoTime();
        if (now - nextRound >= 0) {
            nextRound = now + ROUND_NANOS;
            round();
        }
        try {
            return answered.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            return false; // only the breaker stops its probe
        }
    }

    private void round() {
        if (!asked.isEmpty()) {
            servers.probeAll(); // the membership may have changed
        }
        Set<Member> known = Set.copyOf(servers.known());
        asked.keySet().retainAll(known);
        for (Member member : known) {
            CompletableFuture<?> earlier = asked.get(member);
            if (earlier == null || earlier.isDone()) {
                asked.put(
                        member,
                        channels.call(member, new Request.Fence(), attempt)
                                .whenComplete((response, failure) -> completed(member, response, failure)));
            }
        }
    }

    /** A rejection counts as a success: calls receive it just as fast, and it is more informative. */
    private void completed(Member member, @Nullable Response response, @Nullable Throwable failure) {
        if (failure != null) {
            failures.put(member, QuorumDiagnosis.noResponse(member, Causes.of(failure)));
        } else if (response != null
                && ResponseMapper.toException(response) instanceof StoreUnavailableException unavailable) {
            failures.put(member, member + " responds: " + unavailable.getMessage());
        } else {
            servers.onQuorumFound(member);
            answered.countDown();
        }
    }

    @Override
    public String failure() {
        String noQuorum = servers.missingQuorum();
        if (noQuorum != null) {
            return noQuorum;
        }
        return servers.known().stream()
                .map(member -> failures.getOrDefault(member, QuorumDiagnosis.noResponse(member, null)))
                .collect(Collectors.joining("; "));
    }
}
