package io.concordcache.raft.client;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.RefusedLinkException;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which of the configured servers to administer a cluster through: one that knows a leader, else the one with the longest
 * log. So a list that includes dead servers, or ones that restarted empty, still leads to a survivor.
 */
final class ServerSelector {
    /** How long to wait for a better response after the first one. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final ClientSettings settings;
    private final MemberChannels channels;

    /** The result of probing one server: a response or a failure. */
    private record Probe(
            Member server,
            Response.@Nullable ProbeResult answer,
            @Nullable Throwable failure) {

        /** Whether another attempt would fail in the same way. */
        boolean isRefused() {
            return failure instanceof RequestRejectedException
                    || (failure != null && RefusedLinkException.isCauseOf(failure));
        }

        String why() {
            return failure == null ? server + " sent an unexpected response" : String.valueOf(failure.getMessage());
        }
    }

    ServerSelector(ClientSettings settings, MemberChannels channels) {
        this.settings = settings;
        this.channels = channels;
    }

    /**
     * Selects a server. Blocks for the operation timeout at most.
     *
     * @throws StartException if no server responds, or all reject this client
     */
    Member select() {
        long deadline = System.nanoTime() + settings.operationTimeout().toNanos();
        while (true) {
            List<Probe> probes = probeAll(Duration.ofNanos(deadline - System.nanoTime()));
            Member best = best(probes);
            if (best != null) {
                return best;
            }
            String why = probes.stream().map(Probe::why).distinct().collect(Collectors.joining("; "));
            if (probes.stream().allMatch(Probe::isRefused)) {
                throw new StartException("cannot use the servers " + settings.servers() + ": " + why);
            }
            if (deadline - System.nanoTime() < 2 * RETRY_PAUSE.toNanos()) {
                throw StartException.noServer(
                        "no server of " + settings.servers() + " responds within "
                                + settings.operationTimeout().toMillis() + " ms: " + why,
                        null);
            }
            LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
    }

    private List<Probe> probeAll(Duration timeout) {
        BlockingQueue<Probe> finished = new LinkedBlockingQueue<>();
        for (Member server : settings.servers()) {
            var _ = channels.call(server, new PeerRequest.Probe(null), timeout)
                    .whenComplete((response, failure) -> finished.add(new Probe(
                            server,
                            response instanceof Response.ProbeResult here ? here : null,
                            response == null ? failure : ResponseMapper.toException(response))));
        }
        List<Probe> probes = new ArrayList<>();
        try {
            while (probes.size() < settings.servers().size()) {
                boolean hasAnswer = probes.stream().anyMatch(probe -> probe.answer != null);
                Probe next = hasAnswer ? finished.poll(GRACE.toNanos(), TimeUnit.NANOSECONDS) : finished.take();
                if (next == null) {
                    break;
                }
                if (next.answer != null && next.answer.leader() != null) {
                    return List.of(next);
                }
                probes.add(next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while connecting to " + settings.servers(), e);
        }
        return probes;
    }

    private static @Nullable Member best(List<Probe> probes) {
        Member best = null;
        long longest = Long.MIN_VALUE;
        for (Probe probe : probes) {
            Response.ProbeResult answer = probe.answer;
            if (answer != null && answer.status().lastIndex() > longest) {
                longest = answer.status().lastIndex();
                best = new Member(answer.status().member().id(), probe.server.host(), probe.server.port());
            }
        }
        return best;
    }
}
