package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.identity.ClusterIdGuard;
import io.concordcache.raft.member.identity.IdentityFile;
import io.concordcache.raft.member.identity.PeerProber;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.member.replica.ReplicaSupervisor;
import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.membership.MemberContext;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.membership.MembershipDecider;
import io.concordcache.raft.membership.PeerMessagePolicy;
import io.concordcache.raft.membership.PeerSeedLists;
import io.concordcache.raft.membership.Predecessor;
import io.concordcache.raft.membership.ProbeResults;
import io.concordcache.raft.membership.RecoveryPolicy;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link MembershipDecider} of one incarnation on a thread of its own, and carries out its decisions. */
public final class MembershipMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipMonitor.class);

    /** The interval between rounds while the member is in no configuration. */
    private static final long JOIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A problem is logged when it changes, at most once in this interval. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The leader continues the admission after this timeout, and the log shows when it is complete. */
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(10);

    private static final long ADMISSION_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final MemberContext context;
    private final IdentityFile identity;
    private final ClusterIdGuard guard;
    private final Replica replica;
    private final ReplicaSupervisor supervisor;
    private final MemberStatusReporter statusReporter;
    private final MemberChannels channels;
    private final PeerProber prober;

    /** Guarded by itself. */
    private final MembershipDecider policy;

    private final CompletableFuture<Decision> ended = new CompletableFuture<>();
    private final Thread thread = StoreThreads.daemon("concord-membership").newThread(this::run);
    private volatile List<Member> discovered = List.of();
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile boolean closed;
    private volatile boolean hasBootstrapped;
    private volatile boolean hasServed;

    private @Nullable String logged;
    private long loggedAt = System.nanoTime();

    public MembershipMonitor(
            MemberContext context,
            IdentityFile identity,
            ReplicaSupervisor supervisor,
            MemberStatusReporter statusReporter,
            MemberChannels channels) {
        PeerSeedLists peerSeeds = new PeerSeedLists(context.cluster().members());
        this.context = context;
        this.identity = identity;
        this.guard = new ClusterIdGuard(context.cluster().self(), identity, peerSeeds);
        this.replica = supervisor.replica();
        this.supervisor = supervisor;
        this.statusReporter = statusReporter;
        this.channels = channels;
        this.policy = new MembershipDecider(context, peerSeeds, System.nanoTime());
        this.prober = new PeerProber(channels, () -> probeResponse(null));
        channels.setClusterId(identity::clusterId);
    }

    public ClusterIdGuard guard() {
        return guard;
    }

    public PeerProber prober() {
        return prober;
    }

    public @Nullable Predecessor predecessor() {
        return context.predecessor();
    }

    /** Records that this member's start is complete. */
    public void onServing() {
        hasServed = true;
        synchronized (policy) {
            policy.setFirstStart(false);
        }
    }

    /** Returns whether this member's start is complete. */
    public boolean hasServed() {
        return hasServed;
    }

    /** Returns whether this incarnation has taken part in the bootstrap of its cluster since it was started. */
    public boolean hasBootstrapped() {
        return hasBootstrapped;
    }

    /**
     * Returns whether, since the last call, the leader has deferred this member's admission for another membership
     * change.
     */
    public boolean wasQueued() {
        return queued.getAndSet(false);
    }

    /** Completes with the decision that ends this incarnation. */
    public CompletableFuture<Decision> ended() {
        return ended;
    }

    /**
     * Starts monitoring; the Raft server must be running.
     *
     * @param bootstrap the bootstrap that the previous incarnation decided, or null
     */
    public void start(Decision.@Nullable Bootstrap bootstrap) throws IOException {
        if (bootstrap != null) {
            bootstrap(replica.member(), bootstrap);
        }
        synchronized (policy) {
            policy.onServerStarted(System.nanoTime());
        }
        thread.start();
    }

    /**
     * Returns this member's response to a probe.
     *
     * @param caller null if the caller does not identify itself
     */
    public Response.ProbeResult probeResponse(@Nullable Member caller) {
        RatisMember member = replica.memberOrNull();
        // The term is read before the cluster id: a leader assigns one only while its term lasts.
        var status = statusReporter.status();
        ClusterId clusterId = identity.settledClusterId();
        Membership membership = member == null ? Membership.NONE : member.membership();
        Member leader = statusReporter.leader();
        Predecessor predecessor = context.predecessor();
        if (predecessor != null && !clusterId.isKnown()) {
            clusterId = new ClusterId(predecessor.clusterId().bootstrap(), 0);
        }
        List<Member> list;
        synchronized (policy) {
            list = policy.list();
        }
        return new Response.ProbeResult(
                status,
                identity.incarnation(),
                caller == null ? 0 : identity.directoryNumberOf(caller.id()),
                // Also true while the group is being opened, which takes a while in a cold JVM.
                predecessor != null || clusterId.isKnown() || (member != null && member.hasGroup()),
                member == null ? -1 : member.position().configurationIndex(),
                membership.voters(),
                leader == null ? null : leader.id(),
                list,
                membership.replicas(),
                new Response.Details(
                        clusterId, member == null ? 0 : member.lastTerm(), FeatureLevel.LATEST, replica.loadStamp()));
    }

    /** Probes all known members and those that they name; blocks. */
    PeerProber.Result discover() {
        Response.ProbeResult own = probeResponse(null);
        List<Member> contacts;
        synchronized (policy) {
            contacts = policy.contacts(own, System.nanoTime());
        }
        PeerProber.Result result = prober.discover(contacts);
        discovered = result.peers().others().stream()
                .filter(here -> here.clusterId().matches(own.clusterId()))
                .flatMap(here -> here.all().stream())
                .distinct()
                .toList();
        return result;
    }

    /** Returns the members named in the responses to the latest probes. */
    public List<Member> discovered() {
        return discovered;
    }

    boolean awaitsSurvivor(ProbeResults peers) {
        synchronized (policy) {
            return policy.awaitsSurvivor(peers, System.nanoTime());
        }
    }

    RecoveryPolicy.Outcome decideRecovery(ProbeResults peers) {
        synchronized (policy) {
            return policy.recover(peers, System.nanoTime());
        }
    }

    /** Ends this incarnation because the leader's log conflicts with what it has applied. Does not wait. */
    public void diverged(String why) {
        // Not on the caller's thread, which may hold Ratis locks.
        StoreThreads.daemon("concord-diverged")
                .newThread(() -> ended.complete(policy.diverged(probeResponse(null), why)))
                .start();
    }

    private void run() {
        while (!closed && !ended.isDone()) {
            long began = System.nanoTime();
            RatisMember member = replica.memberOrNull();
            try {
                if (member != null) {
                    step(member);
                }
            } catch (IOException e) {
                ended.complete(new Decision.Stop("its directory cannot be written: " + e
                        + "; free space or repair the disk, and restart this member"));
            } catch (RuntimeException | OutOfMemoryError e) { // the Raft server may just be restarting
                LOG.debug("no membership decision this time", e);
            }
            boolean isJoining = member != null
                    && member.members().isEmpty()
                    && context.cluster().self().isLaterIncarnation();
            long interval = isJoining || (member != null && !member.hasGroup())
                    ? JOIN_INTERVAL_NANOS
                    : MembershipDecider.INTERVAL.toNanos();
            LockSupport.parkNanos(Math.max(JOIN_INTERVAL_NANOS, interval - (System.nanoTime() - began)));
        }
    }

    private void step(RatisMember member) throws IOException {
        Response.ProbeResult own = probeResponse(null);
        boolean needsProbes;
        synchronized (policy) {
            needsProbes = policy.needsProbes(own);
        }
        PeerProber.Result probed =
                needsProbes ? discover() : new PeerProber.Result(new ProbeResults(own, Map.of()), Map.of());
        if (closed || replica.memberOrNull() != member) {
            return; // the state that was read may be that of a server which is restarting
        }
        Voters voters = member.voters();
        Decision decision;
        synchronized (policy) {
            policy.setJointConsensus(voters != null && !voters.previous().isEmpty());
            decision = policy.decide(probed.peers(), member.hasGroup(), System.nanoTime());
            if (member.hasGroup() || policy.mayVote()) {
                guard.allowVotes(policy.mayVote());
            }
        }
        if (decision instanceof Decision.Wait wait) {
            report(wait.problem());
            if (!member.hasGroup()) {
                stopIfRefused(probed);
            }
        } else {
            report(null);
            carryOut(member, decision);
        }
    }

    private void carryOut(RatisMember member, Decision decision) throws IOException {
        Member self = context.cluster().self();
        if (decision instanceof Decision.Bootstrap bootstrap && bootstrap.self().equals(self)) {
            bootstrap(member, bootstrap);
        } else if (decision instanceof Decision.Join join) {
            identity.update(own -> join.clusterId());
            if (context.cluster().hasDynamicMembership()) {
                member.prepareToJoinAsLearner(self);
            } else {
                member.prepareToJoin();
            }
        } else if (decision instanceof Decision.RequestAdmission request) {
            requestAdmission(request.leader());
        } else if (decision instanceof Decision.AssignId assign) {
            assignId(member, assign);
        } else if (decision instanceof Decision.Recover recover) {
            if (replica.problem() == null) {
                LOG.warn("{} is the only voter and has a new address; updating the configuration", self);
                supervisor.recover(recover.membership());
            }
        } else {
            ended.complete(decision);
        }
    }

    private void bootstrap(RatisMember member, Decision.Bootstrap bootstrap) throws IOException {
        identity.bootstrapped(bootstrap);
        hasBootstrapped = true;
        synchronized (policy) {
            policy.setFirstStart(!hasServed);
        }
        member.bootstrap(bootstrap.membership());
    }

    private void assignId(RatisMember member, Decision.AssignId assign) {
        try {
            identity.update(
                    own -> member.term() == assign.term() ? PeerMessagePolicy.following(own, assign.clusterId()) : own);
            LOG.info("The cluster id is {}", identity.clusterId().text());
        } catch (IOException e) {
            report("the cluster id cannot be stored: " + e);
        }
    }

    private void requestAdmission(Member leader) {
        String refusal = null;
        try {
            Response answer = channels.call(
                            leader, new AdminRequest.AddMember(context.cluster().self()), ADMISSION_TIMEOUT)
                    .get(2 * ADMISSION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            StoreException failure = ResponseMapper.toException(answer);
            if (failure instanceof RequestRejectedException) {
                refusal = failure.getMessage();
            }
            if (failure != null) {
                queued.set(AdmissionFailure.isQueued(answer));
                report("not admitted yet: " + failure.getMessage());
                LockSupport.parkNanos(ADMISSION_RETRY_NANOS);
            }
        } catch (ExecutionException | TimeoutException e) {
            report("waiting for " + leader + " to admit this member and send it the data");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (policy) {
            policy.onAdmissionResponse(refusal, System.nanoTime());
        }
    }

    /** A wrong cluster name or certificate fails the start at once, unless the address may simply have been reused. */
    private void stopIfRefused(PeerProber.Result probed) {
        ClusterSettings cluster = context.cluster();
        if (context.predecessor() != null
                || (cluster.hasDynamicMembership() && !probed.peers().others().isEmpty())) {
            return;
        }
        for (Member seed : cluster.others()) {
            String refusal = probed.refusals().get(seed.address());
            if (refusal != null) {
                ended.complete(new Decision.Stop(seed + " refuses " + cluster.self() + ": " + refusal));
            }
        }
    }

    private void report(@Nullable String problem) {
        statusReporter.setAdvice(problem);
        long now = System.nanoTime();
        if (problem != null && !problem.equals(logged) && now - loggedAt >= LOG_INTERVAL_NANOS) {
            LOG.warn("{} cannot serve: {}", context.cluster().self(), problem);
            logged = problem;
            loggedAt = now;
        } else if (problem == null && statusReporter.leader() != null) {
            logged = null;
        }
    }

    /** Stops making decisions. Does not wait. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    /** Waits until no decision is being carried out; the caller has closed the connections, so that no call blocks. */
    public void awaitClosed() {
        try {
            thread.join(ADMISSION_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
