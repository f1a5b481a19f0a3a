package io.concordcache.raft.ratis.lease;

import static io.concordcache.raft.client.ModelClient.CACHE;
import static io.concordcache.raft.client.ModelClient.KEY;

import io.concordcache.raft.client.ModelClient;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.replication.HeartbeatReplies;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The real lease adapters of a leader, a follower and a client, connected by a log in memory. A third member without a lease completes the
 * quorum, so the leader commits each entry at once. There is one key, whose value is the log index of its last write.
 *
 * <p>It checks one invariant whenever the leader acknowledges a write: no node serves an older value afterwards.
 */
final class ModelCluster implements ModelClient.Cluster {
    static final Duration LEASE = Duration.ofSeconds(1);
    static final Command WRITE = new Command.Write(CACHE, KEY, Condition.ANY, Mutation.REMOVE);

    private static final CacheState NO_CACHES = new CacheMachine(CommandCodec::decodeCommand).state();

    final ManualTimer timer = new ManualTimer();
    final Node leader;
    final Node follower;
    final ModelClient client;

    /** Whether the follower receives no entries. */
    volatile boolean isCutOff;

    /** Whether invalidations reach the client at once, instead of in {@link #deliver}. */
    volatile boolean isPrompt;

    /** Until this time, a client of the leader's earlier run serves the value from before all writes. */
    volatile long earlierLeaseEnd = -1;

    private final boolean isSole;
    private final Queue<Runnable> invalidations = new ConcurrentLinkedQueue<>();
    private final AtomicLong followerMatch = new AtomicLong();

    /** Guarded by itself, which orders the appends as Ratis' server lock does. The first entry has the index 1. */
    private final List<Command> log = new ArrayList<>();

    private volatile long followerEnd;
    private volatile String violation;

    /** Which members there are, and which of them the client uses. */
    enum Shape {
        CLIENT_OF_FOLLOWER,
        CLIENT_OF_LEADER,
        SOLE_MEMBER
    }

    /** @param earlierLease the leader's marker from its earlier run, or null */
    ModelCluster(Shape shape, Duration lease, Duration earlierLease) {
        isSole = shape == Shape.SOLE_MEMBER;
        leader = new Node("leader", lease, earlierLease);
        follower = new Node("follower", lease, null);
        client = new ModelClient(this, (shape == Shape.CLIENT_OF_FOLLOWER ? follower : leader).member, timer);
        leader.clients.opened(0);
        follower.clients.opened(0);
    }

    String violation() {
        return violation;
    }

    long lastIndex() {
        synchronized (log) {
            return log.size();
        }
    }

    private Command entry(long index) {
        synchronized (log) {
            return log.get((int) index - 1);
        }
    }

    void append(Command command) {
        long index;
        boolean isSent = !isSole && !isCutOff;
        synchronized (log) {
            log.add(command);
            index = log.size();
            leader.appending(index, command);
            if (isSent) {
                sendToFollower(index);
            }
        }
        if (isSent) {
            awaitFollower(index);
        }
        leader.applyUpTo(index);
        stabilize();
    }

    /** Sends the follower an entry again, which it handles as it does one that replaces the end of its log. */
    void resend(long index) {
        synchronized (log) {
            sendToFollower(index);
        }
        awaitFollower(index);
    }

    private void sendToFollower(long index) {
        follower.leases.appending(index, List.of(entry(index)));
        follower.appending(index, entry(index));
        followerEnd = Math.max(followerEnd, index);
    }

    private void awaitFollower(long index) {
        var _ = follower.clients.await(index).thenRun(() -> matched(index));
    }

    /** A heartbeat to a follower that was the leader before, and has committed its whole log. */
    void heartbeat() {
        matched(HeartbeatReplies.matched(followerEnd, leader.leases.stable()));
    }

    private void matched(long index) {
        followerMatch.accumulateAndGet(index, Math::max);
        stabilize();
    }

    void deliver() {
        for (Runnable next = invalidations.poll(); next != null; next = invalidations.poll()) {
            next.run();
        }
    }

    private void stabilize() {
        leader.advancer.advance(new LeaderServer(), this::stabilize);
    }

    private final class LeaderServer implements StableIndexAdvancer.Server {
        @Override
        public ReadLeases leases() {
            return leader.leases;
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public long matching(String member) {
            return followerMatch.get();
        }

        @Override
        public void stableReached() {
            long stable = leader.leases.stable();
            checkAcknowledged(stable);
            if (!isSole && !isCutOff) {
                long committed = Math.min(stable, followerEnd);
                follower.leases.advanceStable(committed);
                follower.applyUpTo(committed);
            }
        }
    }

    private void checkAcknowledged(long stable) {
        long write = stable;
        while (write > 0 && !entry(write).equals(WRITE)) {
            write--;
        }
        check("the client", client.cached(), write);
        check("the follower", follower.serve(), write);
        check("a client of the earlier run", timer.now() <= earlierLeaseEnd ? 0L : null, write);
    }

    private void check(String node, Long served, long acknowledged) {
        if (served != null && served < acknowledged) {
            violation = node + " serves " + served + " after " + acknowledged + " was acknowledged";
        }
    }

    private Node node(Member member) {
        return member.equals(leader.member) ? leader : follower;
    }

    @Override
    public Response call(Member member, Request request) {
        Node to = node(member);
        if (request instanceof Request.ResumableLease lease) {
            // The client's own name is random, and Lincheck must be able to repeat a run.
            return to.clients.grant(new Request.ResumableLease("client", lease.lease(), 0, lease.hits()), to.caller);
        }
        Request.InvalidationAck ack = (Request.InvalidationAck) request;
        to.clients.invalidated(ack.lease(), ack.number(), ack.served(), to.caller);
        return new Response.Done();
    }

    @Override
    public Long readToCache(Member member, long lease) {
        Node from = node(member);
        long applied = from.leases.applied();
        Long found = from.serve();
        return found != null && from.clients.registerRead(lease, CACHE, KEY, applied, Expiry.NEVER) ? found : null;
    }

    @Override
    public long nanos() {
        return timer.now();
    }

    /** A member. */
    final class Node implements ReadLeaseManager.Holder, ClientLeaseManager.Grantor, LeaseMarker {
        final Member member;
        final ReadLeases leases;
        final ClientLeaseManager clients;
        final ReadLeaseManager own;
        final StableIndexAdvancer advancer;
        final Caller caller = new Caller("client", PeerCertificate.NOBODY);

        volatile Duration marker;
        private volatile long value;

        private Node(String name, Duration lease, Duration marker) {
            this.member = new Member(name, name, 7800);
            this.marker = marker;
            leases = new ReadLeases(name, 1);
            leases.applied(0, List.of(), 0);
            leases.advanceStable(0);
            clients = new ClientLeaseManager(lease, this, timer, this, new BufferPool(MemoryBudget.unshared()));
            own = new ReadLeaseManager(this, lease, Duration.ofMinutes(1), timer, clients);
            advancer = new StableIndexAdvancer(clients, timer, timer::now);
            caller.setPushChannel(message -> {
                invalidations.add(() -> client.receive(member, message));
                if (isPrompt) {
                    deliver();
                }
            });
        }

        private void appending(long index, Command command) {
            clients.appending(index, new LogEntry(0, new ClientId(1, 1), 1, 0, List.of(command)), NO_CACHES);
        }

        private synchronized void applyUpTo(long last) {
            for (long index = leases.applied() + 1; index <= last; index++) {
                List<Command> commands = List.of(entry(index));
                leases.applying(index, commands, false);
                if (commands.contains(WRITE)) {
                    value = index;
                }
                leases.applied(index, commands, timer.now());
            }
        }

        /** Returns what a linearizable read gets without a message, or null. */
        Long serve() {
            if (!(isSole && this == leader) && !leases.mayRead(CACHE, KEY, timer.now())) {
                return null;
            }
            long found = value;
            return leases.isSettled(CACHE, KEY, false) ? found : null;
        }

        @Override
        public ReadLeases leases() {
            return leases;
        }

        @Override
        public boolean isEligible() {
            return !isSole;
        }

        @Override
        public CompletableFuture<?> submit(Command command) {
            append(command);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public long nanos() {
            return timer.now();
        }

        @Override
        public long remainingNanos() {
            return isSole ? Long.MAX_VALUE : leases.remainingNanos(timer.now());
        }

        @Override
        public void confirmed() {
            if (this == leader) {
                stabilize();
            }
        }

        @Override
        public long nanoTime() {
            return timer.now();
        }

        @Override
        public Duration read() {
            return marker;
        }

        @Override
        public boolean write(Duration longest) {
            marker = longest;
            return true;
        }

        @Override
        public void delete() {
            marker = null;
        }
    }
}
