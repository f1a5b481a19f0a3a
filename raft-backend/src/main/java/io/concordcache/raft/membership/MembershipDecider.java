package io.concordcache.raft.membership;

import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes the membership decisions of one incarnation of a member. The caller probes the {@link #contacts} and their
 * {@link ProbeResults#referrals} whenever {@link #needsProbes} says so, and carries out the {@link Decision}. Not thread-safe.
 */
public final class MembershipDecider {
    /** The interval between decisions once a member has a Raft group. */
    public static final Duration INTERVAL = Duration.ofMillis(500);

    /** A leader that has been silent this long is treated as unknown. */
    public static final Duration LEADER_TIMEOUT = Duration.ofSeconds(2);

    /** How long a condition must last before it is treated as final. */
    static final Duration SETTLE_TIMEOUT = RecoveryPolicy.SETTLE_TIMEOUT;

    /** Members that were started together respond, or announce their start, within this time of each other. */
    private static final Duration START_SKEW = Duration.ofSeconds(5);

    /** A first start without a leader for this long has failed: the silent members may be gone for good. */
    private static final Duration FIRST_START_TIMEOUT = Duration.ofMinutes(2);

    private static final String RESTORES_RETIRED_DATA = "the cluster lost its quorum while this member was catching up;"
            + " it restores its retired data within " + SETTLE_TIMEOUT.toSeconds() + " s";

    private final MemberContext context;
    private final PeerSeedLists peerSeeds;
    private final JoinPolicy join;

    /** Whether this incarnation's configuration has named it since the start. */
    private boolean wasMember;

    /** Configurations up to this index may name an earlier member that had the same id. */
    private long joinedAfter = Long.MIN_VALUE;

    /** When each other member with data last responded, since this one lost its leader. */
    private final Map<String, Long> survivorsSeenAt = new HashMap<>();

    private boolean isFirstStart;
    private boolean hasProbed;
    private boolean mayVote;
    private boolean hasSeenLeader;
    private boolean isJointConsensus;
    private long leaderSeenAt;
    private long quorumSeenAt;

    /** When there last was a leader, or no quorum to elect one. */
    private long electionPossibleSince;

    private long notRefusedAt;
    private @Nullable String admissionFailure;

    public MembershipDecider(MemberContext context, PeerSeedLists peerSeeds, long nowNanos) {
        this.context = context;
        this.peerSeeds = peerSeeds;
        this.join = new JoinPolicy(context, peerSeeds);
        this.leaderSeenAt = nowNanos;
        this.quorumSeenAt = nowNanos;
        this.electionPossibleSince = nowNanos;
        this.notRefusedAt = nowNanos;
    }

    /** Returns the seed list that this member sends to others. */
    public List<Member> list() {
        return join.list();
    }

    /** Returns the members to probe first, possibly with duplicates and this member. */
    public List<Member> contacts(ProbeResult own, long nowNanos) {
        List<Member> contacts = new ArrayList<>(list());
        contacts.addAll(own.all());
        contacts.addAll(peerSeeds.contacts(nowNanos));
        Predecessor predecessor = context.predecessor();
        if (predecessor != null) {
            contacts.addAll(predecessor.contacts());
        }
        return contacts;
    }

    /** A follower that is in contact with its leader learns everything from the log. */
    public boolean needsProbes(ProbeResult own) {
        return !hasProbed || !wasMember || own.leader() == null || own.status().role() == Role.LEADER;
    }

    /**
     * Returns whether the member may request and grant votes. It may not before its first probes, which would reveal a
     * recovery without it, nor at an address where others cannot reach it.
     */
    public boolean mayVote() {
        return mayVote;
    }

    /** Restarts the timeouts, which must not include the time that this member took to load its data. */
    public void onServerStarted(long nowNanos) {
        leaderSeenAt = nowNanos;
        quorumSeenAt = nowNanos;
        notRefusedAt = nowNanos;
        electionPossibleSince = nowNanos;
    }

    /** Records whether this member has bootstrapped its cluster, and has not served yet. */
    public void setFirstStart(boolean isFirst) {
        isFirstStart = isFirst;
    }

    /** Records whether a membership change is incomplete, so that a majority of all voters may not be a quorum. */
    public void setJointConsensus(boolean isJoint) {
        isJointConsensus = isJoint;
    }

    /**
     * Returns whether an incomplete membership change has kept a running quorum from electing a leader for a while. A
     * quorum that agrees on its configuration needs no recovery, however slow it is.
     */
    boolean isElectionStalled(ProbeResults peers, long nowNanos) {
        return hasPassed(SETTLE_TIMEOUT, electionPossibleSince, nowNanos)
                && (isJointConsensus || !peers.hasAgreeingQuorum());
    }

    /**
     * Returns whether a recovery has to wait for a member that survived the loss of the leader and has only just
     * stopped responding. It may be restarting for a recovery of its own, and two recoveries would cause split brain.
     */
    public boolean awaitsSurvivor(ProbeResults peers, long nowNanos) {
        return survivorsSeenAt.entrySet().stream()
                .anyMatch(seen -> !hasPassed(SETTLE_TIMEOUT, seen.getValue(), nowNanos)
                        && peers.others().stream()
                                .noneMatch(here -> here.member().name().equals(seen.getKey())));
    }

    /**
     * Returns whether this incarnation has received only a prefix of the log, which ends before the log of the retired
     * data.
     */
    private boolean isBehindRetiredData(ProbeResult own) {
        LogPosition retired = context.retired();
        return retired != null
                && !wasMember
                && own.status().lastIndex() >= 0
                && LogPosition.of(own).isBefore(retired);
    }

    /** Decides a request to recover. */
    public RecoveryPolicy.Outcome recover(ProbeResults peers, long nowNanos) {
        List<String> starting = peerSeeds.starting(nowNanos);
        if (!starting.isEmpty() && peers.own().status().role() != Role.LEADER) {
            return new RecoveryPolicy.Refused(
                    OperatorAdvice.starting(starting) + ", or stop them if they cannot start");
        }
        RecoveryPolicy.Outcome outcome = RecoveryPolicy.decide(peers, isElectionStalled(peers, nowNanos));
        return outcome instanceof RecoveryPolicy.Proceed && isBehindRetiredData(peers.own())
                ? new RecoveryPolicy.Refused(RESTORES_RETIRED_DATA + "; try again then")
                : outcome;
    }

    /**
     * Decides the next step.
     *
     * @param peers has no responses if no probes were needed
     * @param hasGroup whether the member has opened its Raft group
     */
    public Decision decide(ProbeResults peers, boolean hasGroup, long nowNanos) {
        List<String> starting = peerSeeds.starting(nowNanos);
        starting.forEach(name -> survivorsSeenAt.put(name, nowNanos));
        Decision decision = nextStep(peers, hasGroup, nowNanos);
        if (!(decision instanceof Decision.Wait wait && wait.advisesRecovery())) {
            return decision;
        }
        if (!starting.isEmpty()) {
            return new Decision.Wait("no quorum yet: " + OperatorAdvice.starting(starting));
        }
        List<Member> silent = peers.silentVoters();
        boolean mayBeSlow = !silent.isEmpty()
                && !peers.isLost(peers.own())
                && !peers.hasDisplacedVoter()
                && !hasPassed(FIRST_START_TIMEOUT, leaderSeenAt, nowNanos);
        if (mayBeSlow && (isFirstStart || peers.hasOnlyEmptyLogs())) {
            return new Decision.Wait(OperatorAdvice.firstStart(silent));
        }
        boolean hasJustStarted = wasMember && !hasSeenLeader && !hasPassed(START_SKEW, leaderSeenAt, nowNanos);
        return hasJustStarted || awaitsSurvivor(peers, nowNanos)
                ? new Decision.Wait("no quorum yet: waiting for members that may be starting")
                : decision;
    }

    private Decision nextStep(ProbeResults peers, boolean hasGroup, long nowNanos) {
        ProbeResult own = peers.own();
        if (!hasGroup) {
            Decision decision = join.decide(peers, nowNanos);
            mayVote = decision instanceof Decision.Bootstrap || decision instanceof Decision.Join;
            if (mayVote) {
                onServerStarted(nowNanos);
            }
            ProbeResult running =
                    decision instanceof Decision.Join && waitsForOperator() ? peers.running(ClusterId.NONE) : null;
            if (running != null) {
                joinedAfter = running.configurationIndex();
            }
            return decision instanceof Decision.Wait
                            && mayNeedRetiredData(peers)
                            && hasPassed(SETTLE_TIMEOUT, quorumSeenAt, nowNanos)
                    ? discard("the cluster that " + context.self().name() + " was to rejoin has no quorum")
                    : decision;
        }
        wasMember |= Membership.of(own).find(own.member().id()) != null && own.configurationIndex() > joinedAfter;
        if (own.leader() != null) {
            leaderSeenAt = nowNanos;
            hasSeenLeader = true;
            survivorsSeenAt.clear();
        } else {
            peers.others().stream()
                    .filter(here ->
                            !here.members().isEmpty() && here.clusterId().matches(own.clusterId()))
                    .forEach(here -> survivorsSeenAt.put(here.member().name(), nowNanos));
        }
        if (own.leader() != null || !peers.hasQuorum(own)) {
            electionPossibleSince = nowNanos;
        }
        boolean awaitsAdmission = !wasMember && (context.self().isLaterIncarnation() || waitsForOperator());
        Decision decision = awaitsAdmission ? awaitAdmission(peers, nowNanos) : asMember(peers, nowNanos);
        hasProbed = true;
        return decision;
    }

    /** Retired data could serve a recovery, unless an earlier recovery has superseded it. */
    private boolean mayNeedRetiredData(ProbeResults peers) {
        Predecessor predecessor = context.predecessor();
        return predecessor != null
                && context.hasDisk()
                && peers.others().stream()
                        .noneMatch(here -> here.clusterId().matches(predecessor.clusterId())
                                && here.clusterId().epoch()
                                        > predecessor.clusterId().epoch());
    }

    private Decision awaitAdmission(ProbeResults peers, long nowNanos) {
        ProbeResult own = peers.own();
        mayVote = true;
        ProbeResult running = peers.running(own.clusterId());
        if (running == null) {
            notRefusedAt = nowNanos;
            boolean isPartial = isBehindRetiredData(own);
            if ((own.status().lastIndex() < 0 || isPartial) && hasPassed(SETTLE_TIMEOUT, quorumSeenAt, nowNanos)) {
                return discard("the cluster that " + context.self().name() + " was to join has no quorum");
            }
            if (isPartial) {
                return new Decision.Wait(RESTORES_RETIRED_DATA);
            }
            return context.cluster().startsEmpty() && peers.isLost(own)
                    ? RemovalDetector.retire(context, "the cluster has lost its quorum", own, List.of())
                    : JoinPolicy.whyNotJoined(
                            context, peers, own.clusterId(), "no member of the cluster responds; start them");
        }
        quorumSeenAt = nowNanos;
        if (waitsForOperator()) {
            return new Decision.Wait("waiting to be added; run: concord members add " + context.self());
        }
        if (admissionFailure != null && hasPassed(SETTLE_TIMEOUT, notRefusedAt, nowNanos)) {
            return new Decision.Stop(
                    "the cluster does not admit " + context.self().name() + ": " + admissionFailure);
        }
        Member leader = peers.surviving(own.clusterId()).stream()
                .filter(here -> here.status().role() == Role.LEADER)
                .map(ProbeResult::member)
                .findFirst()
                .orElse(null);
        return leader == null
                ? new Decision.Wait(
                        "the cluster has no leader that could admit this member; see: concord status --servers "
                                + running.member().address())
                : new Decision.RequestAdmission(leader);
    }

    /**
     * Records the result of a {@link Decision.RequestAdmission}. A refusal is final only if it is repeated: the
     * previous incarnation may still be shutting down.
     *
     * @param refusal null if the request succeeded or may succeed later
     */
    public void onAdmissionResponse(@Nullable String refusal, long nowNanos) {
        admissionFailure = refusal;
        if (refusal == null) {
            notRefusedAt = nowNanos;
        }
    }

    private Decision asMember(ProbeResults peers, long nowNanos) {
        ProbeResult own = peers.own();
        ClusterId missed = missedEpoch(peers);
        if (missed != null) {
            return new Decision.AssignId(missed, own.status().term());
        }
        Decision removed = RemovalDetector.decide(context, peers);
        if (removed != null) {
            mayVote = false;
            return removed;
        }
        boolean leads = own.status().role() == Role.LEADER;
        boolean hasMoved = (own.leader() == null || leads) && RemovalDetector.hasMoved(peers);
        mayVote = !hasMoved;
        if (hasMoved
                && own.members().size() == 1
                && Membership.of(own).isVoter(own.member().id())) {
            return new Decision.Recover(new Membership(List.of(own.member()), List.of())); // nobody else can commit
        }
        if (leads) {
            return assignId(peers);
        }
        return hasPassed(LEADER_TIMEOUT, leaderSeenAt, nowNanos)
                ? withoutLeader(peers, hasMoved, nowNanos)
                : Decision.NONE;
    }

    /**
     * Returns the id after a recovery that this member's log includes, but that it did not record because it ran
     * release 0.2.0; or null.
     */
    private static @Nullable ClusterId missedEpoch(ProbeResults peers) {
        ProbeResult own = peers.own();
        return peers.others().stream()
                .filter(here -> here.clusterId().matches(own.clusterId())
                        && here.clusterId().epoch() > own.clusterId().epoch()
                        && own.all().contains(here.member())
                        && here.configurationIndex() <= own.configurationIndex()
                        && here.lastTerm() <= own.lastTerm())
                .map(ProbeResult::clusterId)
                .findFirst()
                .orElse(null);
    }

    /** A cluster of release 0.2.0 gets its id when all members report, in this term, that they have none. */
    private Decision assignId(ProbeResults peers) {
        ProbeResult own = peers.own();
        if (own.clusterId().isKnown()) {
            return Decision.NONE;
        }
        long term = own.status().term();
        boolean allHaveNone = true;
        for (Member member : own.all()) {
            ProbeResult here = peers.from(member, ClusterId.NONE);
            if (here == null || here.status().term() != term) {
                allHaveNone = false;
            } else if (here.clusterId().isKnown() && own.member().id().equals(here.leader())) {
                return new Decision.AssignId(
                        new ClusterId(
                                here.clusterId().bootstrap(), own.clusterId().epoch()),
                        term);
            } else {
                allHaveNone &= !here.clusterId().isKnown();
            }
        }
        return allHaveNone
                ? new Decision.AssignId(context.newClusterId(own.clusterId().epoch()), term)
                : Decision.NONE;
    }

    private Decision withoutLeader(ProbeResults peers, boolean hasMoved, long nowNanos) {
        ProbeResult own = peers.own();
        ProbeResult other = peers.otherCluster();
        if (peers.isLost(own)) {
            if (own.status().lastIndex() < 0) {
                return hasPassed(SETTLE_TIMEOUT, leaderSeenAt, nowNanos) // they may be slow to follow the bootstrap
                        ? discard("the other initial members did not complete the bootstrap; starting over")
                        : Decision.NONE;
            }
            if (context.cluster().startsEmpty()) {
                return RemovalDetector.retire(
                        context, "a majority of " + own.members() + " have lost their data", own, List.of());
            }
        }
        ProbeResult running = peers.running(own.clusterId());
        if (hasMoved) {
            String moved = "the cluster knows this member as "
                    + Membership.of(own).find(own.member().id()) + ", but its address is "
                    + own.member().address();
            if (running != null) {
                return RemovalDetector.retire(context, moved, own, running.all());
            }
            if (other == null) {
                String advice = moved
                        + ". It rejoins by itself once the others have a quorum. If they have moved too,"
                        + " correct the list of members and restart this member; else start it at its old address, or ";
                return context.cluster().startsEmpty()
                        ? new Decision.Wait(advice + OperatorAdvice.reset(context))
                        : OperatorAdvice.recover(advice + "start all members and run: ", own);
            }
        }
        if (running != null && own.member().id().equals(running.leader())) {
            return new Decision.Wait("this member is no longer the leader, and no new leader has contacted it."
                    + " If this lasts, check the members' CPU load and GC pauses, and the network between them");
        }
        if (running != null && running.leader() != null) {
            return new Decision.Wait("the leader " + running.leader() + " does not reach this member at "
                    + own.member().address() + ". If this lasts, check the network and the leader's log");
        }
        if (other != null) {
            return new Decision.Wait(OperatorAdvice.otherCluster(context, other));
        }
        if (!peers.hasQuorum(own)) {
            return OperatorAdvice.noQuorum(context, peers, own);
        }
        if (isElectionStalled(peers, nowNanos)) {
            return OperatorAdvice.recover(
                    "a membership change is incomplete, and the running voters elect no leader. Start the"
                            + " members that are down; if they are gone for good, run: ",
                    own);
        }
        return hasPassed(SETTLE_TIMEOUT, electionPossibleSince, nowNanos)
                ? new Decision.Wait(
                        "a quorum is running and is still electing a leader. If this lasts, check the CPU load"
                                + " and the status of each member, and the network between them")
                : Decision.NONE;
    }

    /** Decides for a member whose applied entries conflict with the leader's log. */
    public Decision.Retire diverged(ProbeResult own, String why) {
        return RemovalDetector.retire(context, why, own, own.all());
    }

    private Decision discard(String why) {
        return new Decision.Discard(why, waitsForOperator() ? context.self() : context.nextIncarnation(), false);
    }

    private boolean waitsForOperator() {
        return context.cluster().joining()
                && !context.cluster().hasDynamicMembership()
                && !context.self().isLaterIncarnation();
    }

    private static boolean hasPassed(Duration time, long sinceNanos, long nowNanos) {
        return nowNanos - sinceNanos >= time.toNanos();
    }
}
