package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.RefusedLinkException;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members that a client knows, the leader, and the member in use, and fails over between them. Thread-safe.
 *
 * <p>The client uses the addresses that members advertise. While none of them responds, it is <em>indirect</em>: it
 * uses the configured addresses, which may be mapped ports or load balancers, and assumes nothing about the member
 * behind each.
 */
final class ServerPool {
    /** How long to wait for a response before failing over. */
    static final long ATTEMPT_MILLIS = 2000;

    static final long PAUSE_MILLIS = 20;

    /** How often a client refreshes the member list while nothing fails. */
    static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final long MIN_PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * In an outage a member counts as reachable for this long after a response; members are then probed several times a
     * second.
     */
    private static final long REACHABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A member list that has not been confirmed for this long may belong to a cluster that no longer exists. */
    static final Duration STALE = Duration.ofSeconds(10);

    /** How long {@link #refresh} waits for an advertised address to respond; a later response still takes effect. */
    private static final long DIRECT_WAIT_MILLIS = 300;

    private final List<Member> named;
    private final MemberChannels channels;
    private final Runnable checkOpen;
    private final CircuitBreaker breaker;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicLong nextProbeAt = new AtomicLong(System.nanoTime());

    /** Its lock is taken after this one, never before. */
    private final LogTracker log;

    /** When the member list was last confirmed. Guarded by this. */
    private long confirmedAt;

    private volatile LongConsumer onLoadStamp = stamp -> {};
    /** Whether the last probe of each advertised address found this cluster. */
    private final Map<String, Boolean> reachable = new ConcurrentHashMap<>();

    /** Whether the last periodic probe of an indirect client found a member that knows no leader. */
    private final AtomicBoolean wasLeaderless = new AtomicBoolean();

    private volatile List<Member> advertised;
    private volatile boolean indirect;
    /** The addresses in use: the advertised ones, or the configured ones while indirect. */
    private volatile List<Member> known;

    /** Completes when an advertised address has responded to the latest round of probes, or all have failed. */
    private volatile CompletableFuture<?> directProbes = CompletableFuture.completedFuture(null);

    private volatile @Nullable Member leader;
    private volatile Response.@Nullable ProbeResult lastProbe;

    /** When any member last responded to a probe, with or without a quorum. */
    private volatile long answeredAt = System.nanoTime() - REACHABLE_NANOS;

    /** Creates an instance without a circuit breaker. */
    ServerPool(List<Member> named, MemberChannels channels, Runnable checkOpen) {
        this(named, channels, checkOpen, CircuitBreaker.disabled());
    }

    /** @param checkOpen throws when the store is closed */
    ServerPool(List<Member> named, MemberChannels channels, Runnable checkOpen, CircuitBreaker breaker) {
        this.breaker = breaker;
        this.named = named;
        this.known = named;
        this.advertised = named;
        this.channels = channels;
        this.checkOpen = checkOpen;
        turn.set(ThreadLocalRandom.current().nextInt(named.size()));
        log = new LogTracker(this::advertised);
        channels.setClusterId(log::clusterId);
    }

    LogTracker log() {
        return log;
    }

    /** @param listener receives the load timestamps in probe responses from this client's cluster; must not block */
    void onLoadStamp(LongConsumer listener) {
        onLoadStamp = listener;
    }

    /** Fetches the member list, which may include members that are not configured. Blocks. */
    void refresh(Duration timeout) {
        var _ = send(new PeerRequest.Probe(null), timeout);
        var _ = directProbes
                .copy()
                .completeOnTimeout(null, DIRECT_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private void onProbeResponse(long generation, Member asked, Response.ProbeResult here) {
        boolean wasIndirect = indirect;
        List<Member> before = advertised;
        var _ = runIfSameLog(generation, () -> updateMembers(asked, here, System.nanoTime()));
        if (indirect && (!wasIndirect || !before.equals(advertised))) {
            probeAdvertised();
        }
    }

    private void probeAdvertised() {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        directProbes = done;
        CompletableFuture<?>[] probes = advertised.stream()
                .map(member -> trackProbe(member, channels.call(member, new PeerRequest.Probe(null), PROBE_TIMEOUT))
                        .thenRun(() -> {
                            if (!indirect) {
                                done.complete(null);
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(probes).whenComplete((all, failure) -> done.complete(null));
    }

    /**
     * Processes a probe response. An older member list or recovery epoch comes from a lagging member, and another
     * cluster id from a process that has reused an address. Either is accepted only when the known list is stale;
     * another cluster also when it has taken over most addresses.
     */
    synchronized void updateMembers(Member asked, Response.ProbeResult here, long now) {
        boolean isOther = !here.clusterId().matches(log.clusterId());
        reachable.put(asked.address(), !isOther);
        if (isOther && indirect && !hasAddress(named, asked)) {
            return; // on the client's network, the advertised address belongs to another cluster
        }
        lastProbe = isOther ? null : here;
        answeredAt = now;
        boolean isDoubtful = isOther ? !hasMostAddresses(here) : log.isOutdated(here);
        if (here.all().isEmpty() || (isDoubtful && now - confirmedAt < STALE.toNanos())) {
            return;
        }
        if (!log.follow(here)) {
            return;
        }
        if (isOther) {
            reachable.clear();
            reachable.put(asked.address(), true);
        }
        onLoadStamp.accept(here.details().loadStamp());
        confirmedAt = now;
        advertised = here.all();
        chooseAddresses(asked);
        String leading = here.leader();
        leader = advertised.stream()
                .filter(member -> member.id().equals(leading))
                .findFirst()
                .orElse(null);
    }

    private void chooseAddresses(Member answering) {
        Member used = current();
        boolean wasIndirect = indirect;
        reachable.keySet().retainAll(advertised.stream().map(Member::address).toList());
        indirect = !reachable.containsValue(true) && (wasIndirect || hasAddress(named, answering));
        known = indirect ? named : advertised;
        int index = known.indexOf(used);
        if (indirect != wasIndirect || index < 0) {
            index = known.stream().map(Member::address).toList().indexOf(answering.address());
        }
        turn.set(Math.max(0, index));
    }

    private static boolean hasAddress(List<Member> members, Member wanted) {
        return members.stream().anyMatch(member -> member.address().equals(wanted.address()));
    }

    private boolean hasMostAddresses(Response.ProbeResult here) {
        List<String> addresses = here.all().stream().map(Member::address).toList();
        return advertised.stream()
                        .filter(member -> addresses.contains(member.address()))
                        .count()
                > advertised.size() / 2;
    }

    /**
     * Refreshes the member list in the background. With dynamic membership, the client would be stranded once all
     * members that it knows have left.
     *
     * @return the probed member, once it has responded
     */
    CompletableFuture<Member> refreshAsync(Request probe) {
        Member asked = current();
        CompletableFuture<Response> answered = send(asked, probe).whenComplete((answer, failure) -> {
            if (failure != null) {
                probeAll();
            } else if (indirect && answer instanceof Response.ProbeResult here) {
                reconnectIfLeaderless(asked, here);
            }
        });
        Member leading = leader;
        if (indirect) {
            probeAdvertised();
        } else if (leading != null && isUnreachable(leading)) {
            var _ = trackProbe(leading, channels.call(leading, new PeerRequest.Probe(null), PROBE_TIMEOUT));
        }
        return answered.thenApply(answer -> asked);
    }

    /** A load balancer keeps a connection to a partitioned member; a new connection may reach another member. */
    private void reconnectIfLeaderless(Member asked, Response.ProbeResult here) {
        boolean isLeaderless = here.leader() == null;
        if (wasLeaderless.getAndSet(isLeaderless) && isLeaderless) {
            channels.reconnect(asked);
        }
    }

    /** Sends a background probe, which belongs to no trace. */
    private CompletableFuture<Response> send(Member member) {
        return send(member, new PeerRequest.Probe(null));
    }

    /** A plain probe follows if the member rejects a report, as for a cache that the client may not read. */
    private CompletableFuture<Response> send(Member member, Request probe) {
        CompletableFuture<Response> answer = channels.callWhenConnected(member, probe, PROBE_TIMEOUT);
        if (probe instanceof StatusRequest.ReportingProbe) {
            answer = answer.thenCompose(response -> response instanceof Response.ProbeResult
                    ? CompletableFuture.completedFuture(response)
                    : channels.callWhenConnected(member, new PeerRequest.Probe(null), PROBE_TIMEOUT));
        }
        return trackProbe(member, answer);
    }

    private CompletableFuture<Response> trackProbe(Member member, CompletableFuture<Response> probe) {
        long generation = logGeneration();
        return probe.whenComplete((answer, failure) -> {
            if (answer instanceof Response.ProbeResult here) {
                onProbeResponse(generation, member, here);
            } else {
                reachable.put(member.address(), false);
            }
        });
    }

    /**
     * Called when a connection closes. Its member may have left, so the others are probed while they still exist. Does
     * not block.
     */
    void onDisconnect() {
        probeAll();
    }

    /**
     * Probes all members after one has failed this client, including the configured ones, whose host names may resolve
     * to new members.
     */
    void probeAll() {
        long due = nextProbeAt.get();
        long now = System.nanoTime();
        if (now - due < 0 || !nextProbeAt.compareAndSet(due, now + MIN_PROBE_INTERVAL_NANOS)) {
            return;
        }
        Set<Member> others = new LinkedHashSet<>(known);
        others.addAll(named);
        for (Member other : others) {
            var _ = send(other);
        }
    }

    /** Throws when the store is closed. */
    void checkOpen() {
        checkOpen.run();
    }

    /** Returns the members with their advertised addresses. */
    List<Member> advertised() {
        return advertised;
    }

    /** Returns whether a member advertises this one's address; waits for a switch of clusters that is in progress. */
    synchronized boolean isAdvertised(Member member) {
        return hasAddress(advertised, member);
    }

    /** Returns the argument for {@link #runIfSameLog}; call it before choosing a member. Waits for a switch of clusters. */
    synchronized long logGeneration() {
        return log.generation();
    }

    /** Records a response unless it may refer to a log that has been replaced. Returns whether it did. */
    synchronized boolean runIfSameLog(long generation, Runnable record) {
        return log.runIfCurrent(generation, record);
    }

    /** Returns the addresses in use. */
    List<Member> known() {
        return known;
    }

    /** Returns the addresses in use, that of the {@link #current} member first. */
    List<Member> byPreference() {
        return Stream.concat(Stream.of(current()), known.stream()).distinct().toList();
    }

    /** Returns the leader, or null if it is unknown. */
    @Nullable
    Member leader() {
        return leader;
    }

    /** Returns the leader as one of the addresses in use; null if it is unknown or unreachable, and in an outage. */
    @Nullable
    Member reachableLeader() {
        Member target = leader;
        return target == null || needsForwarding() || isInOutage()
                ? null
                : known.stream()
                        .filter(member -> member.address().equals(target.address()))
                        .findFirst()
                        .orElse(null);
    }

    /** Makes this member the one in use. Returns false if its address is no longer in use. */
    synchronized boolean use(Member member) {
        int index = known.indexOf(member);
        if (index >= 0) {
            turn.set(index);
        }
        return index >= 0;
    }

    /** Whether writes must reach the leader through another member. */
    boolean needsForwarding() {
        Member target = leader;
        return indirect || (target != null && isUnreachable(target));
    }

    private boolean isUnreachable(Member member) {
        return !reachable.getOrDefault(member.address(), true);
    }

    /** Returns the leader if it is known and reachable, otherwise the member in use. */
    Member leaderOrCurrent() {
        Member target = leader;
        return target == null || needsForwarding() ? current() : target;
    }

    /** Returns the member in use. */
    Member current() {
        List<Member> all = known;
        return all.get(Math.floorMod(turn.get(), all.size()));
    }

    /** Fails over to another member, if this one is still in use. */
    void failOver(Member failed) {
        int now = turn.get();
        if (current().equals(failed)) {
            var _ = turn.compareAndSet(now, now + stepsToReachable(now));
        }
        probeAll();
    }

    /**
     * A client that cannot reach the leader skips the members whose last probe failed, and may return to the same one.
     */
    private int stepsToReachable(int from) {
        List<Member> all = known;
        for (int steps = 1; needsForwarding() && !indirect && steps <= all.size(); steps++) {
            if (!isUnreachable(all.get(Math.floorMod(from + steps, all.size())))) {
                return steps;
            }
        }
        return 1;
    }

    /**
     * Fails over after a stream has failed. Behind a load balancer the next stream needs a new connection to reach
     * another member.
     */
    void streamFailed(Member asked) {
        if (indirect) {
            channels.reconnectStreams(asked);
        }
        failOver(asked);
    }

    /**
     * Switches to the member through which the probe found a quorum; after an outage the others may still be
     * unresponsive.
     */
    void onQuorumFound(Member member) {
        int index = known.indexOf(member);
        if (index >= 0 && breaker.outage() != null) {
            turn.set(index);
            leader = null;
        }
    }

    /** Fails over after a log entry got no response. */
    void onAppendFailure(Member asked) {
        leader = null;
        failOver(asked);
    }

    /** Processes the response to a forwarded entry, which does not identify the leader. */
    void onForwardResponse(Member asked, Response response) {
        if (response instanceof Response.NotLeader
                || ResponseMapper.toException(response) instanceof StoreUnavailableException) {
            failOver(asked);
        }
    }

    /** Updates the known leader from the response to a log entry. */
    void onAppendResponse(Member asked, Response response) {
        if (response instanceof Response.Appended) {
            leader = asked;
        } else if (response instanceof Response.Failed failed && failed.kind() == Response.Failed.Kind.UNAVAILABLE) {
            probeAll(); // it may belong to another cluster by now
        } else if (response instanceof Response.NotLeader not) {
            Member hint = not.leader();
            leader = asked.equals(hint) ? null : hint;
            if (hint == null) {
                failOver(asked);
            }
        }
    }

    /** As {@link QuorumDiagnosis#of}; null unless a member has just responded to a probe. */
    @Nullable
    String missingQuorum() {
        Response.ProbeResult here = lastProbe;
        return here == null || System.nanoTime() - answeredAt > REACHABLE_NANOS
                ? null
                : QuorumDiagnosis.of(here, member -> !indirect && isUnreachable(member));
    }

    /** Whether calls currently fail fast. */
    boolean isInOutage() {
        return breaker.outage() != null;
    }

    /**
     * Checks a read of this level that began at this {@link System#nanoTime}; called before and while it waits.
     *
     * @throws StoreUnavailableException in an outage, unless the level needs no quorum and some member responds
     */
    void checkAvailable(ReadLevel level, long beganNanos) {
        breaker.waitingSince(beganNanos);
        if (level == ReadLevel.LINEARIZABLE || System.nanoTime() - answeredAt > REACHABLE_NANOS) {
            breaker.check();
        }
        ReadDeadline.check();
    }

    /** Returns the timeout per member for a call with this overall timeout. */
    static Duration attemptTimeout(Duration timeout) {
        return Duration.ofMillis(Math.max(ATTEMPT_MILLIS, timeout.toMillis() / 2));
    }

    /**
     * Tries one member after another until one responds or the timeout expires. Ignores outages, because administration
     * uses it.
     */
    Response send(Request request, Duration timeout) {
        return send(request, timeout, attemptTimeout(timeout), () -> {});
    }

    /** As {@link #send(Request, Duration)} for a read of this level, which fails as {@link #checkAvailable} does. */
    Response read(Request request, ReadLevel level, Duration timeout) {
        return read(request, level, timeout, attemptTimeout(timeout));
    }

    /** @param attempt how long to wait for one member before trying the next */
    Response read(Request request, ReadLevel level, Duration timeout, Duration attempt) {
        long began = System.nanoTime();
        return send(request, timeout, attempt, () -> checkAvailable(level, began));
    }

    /** @param checkAvailable runs before and during each attempt, and throws to end the call */
    Response send(Request request, Duration timeout, Duration attempt, Runnable checkAvailable) {
        return withFailover(
                timeout,
                attempt,
                checkAvailable,
                (asked, limit) -> CircuitBreaker.poll(
                        channels.call(asked, request, limit),
                        limit.plusMillis(ATTEMPT_MILLIS).toNanos(),
                        checkAvailable));
    }

    /** A request to one member, which may be repeated on another. */
    interface Attempt {
        Response run(Member asked, Duration timeout) throws ExecutionException, TimeoutException, InterruptedException;
    }

    /** Tries one member after another, until one is available or the timeout expires. */
    Response withFailover(Duration timeout, Duration attempt, Runnable checkAvailable, Attempt request) {
        long deadline = System.nanoTime() + timeout.toNanos();
        StoreException last = null;
        int refused = 0;
        while (true) {
            checkOpen.run();
            if (last != null && refused >= known.size()) {
                throw Answers.rethrown(last); // retrying would not help
            }
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw last == null
                        ? new StoreUnavailableException(
                                "not done: no member responded within " + timeout.toMillis() + " ms")
                        : Answers.rethrown(last);
            }
            checkAvailable.run();
            long generation = logGeneration();
            Member asked = current();
            try {
                Response response = request.run(asked, Duration.ofMillis(Math.min(left, attempt.toMillis())));
                StoreException failure = ResponseMapper.toException(response);
                if (response instanceof Response.ProbeResult here) {
                    onProbeResponse(generation, asked, here);
                }
                if (failure == null) {
                    return response;
                }
                if (!(failure instanceof StoreUnavailableException)) {
                    throw failure;
                }
                last = failure;
            } catch (ExecutionException | TimeoutException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                refused = RefusedLinkException.isCauseOf(cause) ? refused + 1 : 0;
                String noQuorum = refused == 0 ? missingQuorum() : null;
                String why = noQuorum != null ? noQuorum : QuorumDiagnosis.noResponse(asked, cause);
                if (last == null || left >= PAUSE_MILLIS) { // a shorter attempt says nothing about the member
                    last = new StoreUnavailableException("not done: " + why, cause);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreUnavailableException("not done: interrupted", e);
            }
            failOver(asked);
            ReadDeadline.pause(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
    }
}
