package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.Channels;
import io.concordcache.raft.ratis.link.RefusedLinkException;
import io.concordcache.raft.ratis.link.Replies;
import io.concordcache.raft.store.Answers;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The members that a client knows: which one it asks, another when that fails, and which one leads. Thread-safe.
 *
 * <p>The client uses the addresses that members advertise. While none of them answers, it is <em>indirect</em>: it uses the
 * configured addresses, which may be mapped ports or load balancers, and assumes nothing about the member behind each.
 */
final class Servers {
    /** After so long without an answer another member is asked. */
    static final long ATTEMPT_MILLIS = 2000;

    static final long PAUSE_MILLIS = 20;

    /** How often a client asks who the members are, when nothing fails. */
    static final Duration LEARN_EACH = Duration.ofSeconds(2);

    private static final Logger LOG = Log.of(Servers.class);
    private static final Duration LEARN_TIMEOUT = Duration.ofSeconds(1);
    private static final long LEARN_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** In an outage a member counts as reachable for so long after an answer; they are asked several times a second then. */
    private static final long REACHABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A list that nobody has confirmed for so long may be of a cluster that is no more. */
    static final Duration STALE = Duration.ofSeconds(10);

    /** How long {@link #refresh} waits for an advertised address to answer; a later answer still counts. */
    private static final long DIRECT_WAIT_MILLIS = 300;

    private final List<Member> named;
    private final Channels channels;
    private final Runnable checkOpen;
    private final CircuitBreaker breaker;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicLong learnAgain = new AtomicLong(System.nanoTime());
    /** Of the newest list of members. Guarded by this. */
    private long configurationIndex = -1;
    /** When that was heard last. Guarded by this. */
    private long heardAt;

    /** Members of any other cluster refuse this client. */
    private volatile ClusterId clusterId = ClusterId.NONE;

    private volatile Runnable onNewCluster = () -> {};
    private volatile LongConsumer onLoadStamp = stamp -> {};
    /** Whether the last probe of each advertised address found this cluster. */
    private final Map<String, Boolean> reachable = new ConcurrentHashMap<>();

    /** Whether the last periodic probe of an indirect client found a member that knows no leader. */
    private final AtomicBoolean wasLeaderless = new AtomicBoolean();

    private volatile List<Member> advertised;
    private volatile boolean indirect;
    /** The addresses in use: the advertised ones, or the configured ones while indirect. */
    private volatile List<Member> known;

    /** Completes when an advertised address has answered the latest round of probes, or all have failed. */
    private volatile CompletableFuture<?> directProbes = CompletableFuture.completedFuture(null);

    private volatile @Nullable Member leader;

    /** When any member last answered a probe, with or without a quorum. */
    private volatile long answeredAt = System.nanoTime() - REACHABLE_NANOS;

    /** Without a circuit breaker. */
    Servers(List<Member> named, Channels channels, Runnable checkOpen) {
        this(named, channels, checkOpen, CircuitBreaker.disabled());
    }

    /** @param checkOpen throws when the store is closed */
    Servers(List<Member> named, Channels channels, Runnable checkOpen, CircuitBreaker breaker) {
        this.breaker = breaker;
        this.named = named;
        this.known = named;
        this.advertised = named;
        this.channels = channels;
        this.checkOpen = checkOpen;
        turn.set(ThreadLocalRandom.current().nextInt(named.size()));
        channels.identify(() -> clusterId);
    }

    /** @param listener runs before the client turns to a cluster that has replaced its own; must not block */
    void onNewCluster(Runnable listener) {
        onNewCluster = listener;
    }

    /** @param listener hears the load stamps in the probe answers of this client's cluster; must not block */
    void onLoadStamp(LongConsumer listener) {
        onLoadStamp = listener;
    }

    /** Learns of the members that the settings do not name. */
    void refresh(Duration timeout) {
        var unused = ask(new Request.Probe(null), timeout);
        var unusedToo = directProbes
                .copy()
                .completeOnTimeout(null, DIRECT_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private void answered(Member asked, Response.Here here) {
        boolean wasIndirect = indirect;
        List<Member> before = advertised;
        heard(asked, here, System.nanoTime());
        if (indirect && (!wasIndirect || !before.equals(advertised))) {
            probeAdvertised();
        }
    }

    private void probeAdvertised() {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        directProbes = done;
        CompletableFuture<?>[] probes = advertised.stream()
                .map(member -> probed(member, channels.call(member, new Request.Probe(null), LEARN_TIMEOUT))
                        .thenRun(() -> {
                            if (!indirect) {
                                done.complete(null);
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(probes).whenComplete((all, failure) -> done.complete(null));
    }

    /**
     * An older list is of a member that lags, and another cluster id of whoever has reused an address. Either counts when nobody
     * confirms what is known here; another cluster also when it has taken over most addresses.
     */
    synchronized void heard(Member asked, Response.Here here, long now) {
        ClusterId id = here.clusterId();
        boolean isOther = !id.matches(clusterId);
        reachable.put(asked.address(), !isOther);
        if (isOther && indirect && !hasAddress(named, asked)) {
            return; // on the client's network, the advertised address belongs to another cluster
        }
        answeredAt = now;
        boolean isDoubtful = isOther
                ? !hasMostAddresses(here)
                : id.epoch() <= clusterId.epoch() && here.configurationIndex() < configurationIndex;
        if (here.all().isEmpty() || (isDoubtful && now - heardAt < STALE.toNanos())) {
            return;
        }
        if (isOther) {
            LOG.warn(
                    "The cluster with id {} is gone; continuing with the new one at {}, id {}",
                    clusterId.text(),
                    here.all(),
                    id.text());
            onNewCluster.run();
            reachable.clear();
            reachable.put(asked.address(), true);
        }
        if (id.isKnown()) {
            clusterId = id;
        }
        Response.Details details = here.details();
        if (details != null) {
            onLoadStamp.accept(details.loadStamp());
        }
        heardAt = now;
        configurationIndex = here.configurationIndex();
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

    private boolean hasMostAddresses(Response.Here here) {
        List<String> addresses = here.all().stream().map(Member::address).toList();
        return advertised.stream()
                        .filter(member -> addresses.contains(member.address()))
                        .count()
                > advertised.size() / 2;
    }

    /**
     * Asks who the members are, does not wait: they come and go, and once all that are known here have gone nobody could tell.
     */
    void learn() {
        Member asked = current();
        var unused = ask(asked).whenComplete((answer, failure) -> {
            if (failure != null) {
                learnFromAll();
            } else if (indirect && answer instanceof Response.Here here) {
                leaveIfLeaderless(asked, here);
            }
        });
        Member leading = leader;
        if (indirect) {
            probeAdvertised();
        } else if (leading != null && isUnreachable(leading)) {
            var unusedToo = probed(leading, channels.call(leading, new Request.Probe(null), LEARN_TIMEOUT));
        }
    }

    /** A load balancer keeps a connection to a member that is cut off from the others; a new one may reach another member. */
    private void leaveIfLeaderless(Member asked, Response.Here here) {
        boolean isLeaderless = here.leader() == null;
        if (wasLeaderless.getAndSet(isLeaderless) && isLeaderless) {
            channels.reconnect(asked);
        }
    }

    /** Nobody called, so this is no part of a trace. */
    private CompletableFuture<Response> ask(Member member) {
        return probed(member, channels.callPatiently(member, new Request.Probe(null), LEARN_TIMEOUT));
    }

    private CompletableFuture<Response> probed(Member member, CompletableFuture<Response> probe) {
        return probe.whenComplete((answer, failure) -> {
            if (answer instanceof Response.Here here) {
                answered(member, here);
            } else {
                reachable.put(member.address(), false);
            }
        });
    }

    /** The connection to one has ended, and perhaps it with it: the others are asked while there are any. Does not wait. */
    void lost() {
        learnFromAll();
    }

    /** One does not serve this client: asks all members, those of the settings too, whose names may stand for new members. */
    void learnFromAll() {
        long due = learnAgain.get();
        long now = System.nanoTime();
        if (now - due < 0 || !learnAgain.compareAndSet(due, now + LEARN_AGAIN_NANOS)) {
            return;
        }
        Set<Member> others = new LinkedHashSet<>(known);
        others.addAll(named);
        for (Member other : others) {
            var unused = ask(other);
        }
    }

    /** Throws when the store is closed. */
    void checkOpen() {
        checkOpen.run();
    }

    /** The members, by the addresses that they advertise. */
    List<Member> advertised() {
        return advertised;
    }

    /** The addresses in use. */
    List<Member> known() {
        return known;
    }

    /** Null if it is not known. */
    @Nullable
    Member leader() {
        return leader;
    }

    /** Whether writes must reach the leader through another member. */
    boolean needsForwarding() {
        Member target = leader;
        return indirect || (target != null && isUnreachable(target));
    }

    private boolean isUnreachable(Member member) {
        return !reachable.getOrDefault(member.address(), true);
    }

    /** The leader if it is known and can be reached, or else who is asked now. */
    Member leaderOrCurrent() {
        Member target = leader;
        return target == null || needsForwarding() ? current() : target;
    }

    /** Who is asked now. */
    Member current() {
        List<Member> all = known;
        return all.get(Math.floorMod(turn.get(), all.size()));
    }

    /** Another is asked from now on, if this one still is. */
    void next(Member failed) {
        int now = turn.get();
        if (current().equals(failed)) {
            var unused = turn.compareAndSet(now, now + stepsToReachable(now));
        }
        learnFromAll();
    }

    /** A client that cannot reach the leader skips the members whose last probe failed, and may come back to the same one. */
    private int stepsToReachable(int from) {
        List<Member> all = known;
        for (int steps = 1; needsForwarding() && !indirect && steps <= all.size(); steps++) {
            if (!isUnreachable(all.get(Math.floorMod(from + steps, all.size())))) {
                return steps;
            }
        }
        return 1;
    }

    /** A stream has failed. Behind a load balancer the next one needs a new connection to reach another member. */
    void streamFailed(Member asked) {
        if (indirect) {
            channels.reconnectStreams(asked);
        }
        next(asked);
    }

    /** The probe has found a quorum through this member; after an outage the others may still be silent. */
    void quorumAt(Member member) {
        int index = known.indexOf(member);
        if (index >= 0 && breaker.outage() != null) {
            turn.set(index);
            leader = null;
        }
    }

    /** No answer came to an entry of the log. */
    void failed(Member asked) {
        leader = null;
        next(asked);
    }

    /** The answer to a forwarded entry does not tell who leads. */
    void forwarded(Member asked, Response response) {
        if (indirect && response instanceof Response.NotLeader) {
            channels.reconnect(asked); // a member of 0.2.0; a load balancer may have one that forwards
        }
        if (response instanceof Response.NotLeader || Replies.failure(response) instanceof StoreUnavailableException) {
            next(asked);
        }
    }

    /** What an answer to an entry of the log tells of who leads. */
    void redirect(Member asked, Response response) {
        if (response instanceof Response.Appended) {
            leader = asked;
        } else if (response instanceof Response.Failed failed && failed.kind() == Response.Failed.Kind.UNAVAILABLE) {
            learnFromAll(); // it may belong to another cluster by now
        } else if (response instanceof Response.NotLeader not) {
            Member hint = not.leader();
            leader = asked.equals(hint) ? null : hint;
            if (hint == null) {
                next(asked);
            }
        }
    }

    /** Whether calls fail at once now. */
    boolean isInOutage() {
        return breaker.outage() != null;
    }

    /**
     * For a read of this level that began at this {@link System#nanoTime}, before and while it waits.
     *
     * @throws StoreUnavailableException in an outage, unless the level needs no quorum and some member answers
     */
    void checkAvailable(ReadLevel level, long beganNanos) {
        breaker.waitingSince(beganNanos);
        if (level == ReadLevel.LINEARIZABLE || System.nanoTime() - answeredAt > REACHABLE_NANOS) {
            breaker.check();
        }
    }

    /** How long one member is waited for in a call that may take so long. */
    static Duration attempt(Duration timeout) {
        return Duration.ofMillis(Math.max(ATTEMPT_MILLIS, timeout.toMillis() / 2));
    }

    /** Asks one member after the other until one answers, or the time is over. Also in an outage: it is for administration. */
    Response ask(Request request, Duration timeout) {
        return ask(request, timeout, attempt(timeout), () -> {});
    }

    /** As {@link #ask(Request, Duration)} for a read of this level, which fails as {@link #checkAvailable} does. */
    Response read(Request request, ReadLevel level, Duration timeout) {
        return read(request, level, timeout, attempt(timeout));
    }

    /** @param attempt how long to wait for one member before asking the next */
    Response read(Request request, ReadLevel level, Duration timeout, Duration attempt) {
        long began = System.nanoTime();
        return ask(request, timeout, attempt, () -> checkAvailable(level, began));
    }

    private Response ask(Request request, Duration timeout, Duration attempt, Runnable checkAvailable) {
        long deadline = System.nanoTime() + timeout.toNanos();
        StoreException last = null;
        int refused = 0;
        while (true) {
            checkOpen.run();
            if (last != null && refused >= known.size()) {
                throw Answers.rethrown(last); // nothing that time would mend
            }
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw last == null
                        ? new StoreUnavailableException(
                                "not done: no member answered within " + timeout.toMillis() + " ms")
                        : Answers.rethrown(last);
            }
            checkAvailable.run();
            Member asked = current();
            try {
                long patience = Math.min(left, attempt.toMillis());
                Response response = CircuitBreaker.poll(
                        channels.call(asked, request, Duration.ofMillis(patience)),
                        TimeUnit.MILLISECONDS.toNanos(patience + ATTEMPT_MILLIS),
                        checkAvailable);
                StoreException failure = Replies.failure(response);
                if (response instanceof Response.Here here) {
                    answered(asked, here);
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
                last = new StoreUnavailableException(
                        "not done: " + asked + " does not answer (" + cause.getMessage() + ")", cause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreUnavailableException("not done: interrupted", e);
            }
            next(asked);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
    }
}
