package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.ratis.link.MemberNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/** The followers of this member while it leads, as Ratis' appenders know them. */
public final class FollowerTracker {
    /** A follower silent for so long is left to Ratis. */
    private static final long SILENT_MILLIS = 300;

    /** They are sent during a leadership transfer. */
    private static final long FEW_ENTRIES = 100;

    /** One time of leading; its appenders in the order in which their followers came. */
    private record Lead(
            LeaderState state, RaftServer.Division division, long term, long beganNanos, List<LogAppender> appenders) {
        boolean isNow() {
            DivisionInfo info = division.getInfo();
            return info.isLeader() && info.getCurrentTerm() == term;
        }

        boolean votes(LogAppender appender) {
            return division.getRaftConf().getCurrentPeers().stream()
                    .anyMatch(voter -> voter.getId().equals(appender.getFollowerId()));
        }
    }

    private volatile @Nullable Lead lead;

    /** Ratis makes them when this member leads already, in its new term ({@code RaftServerImpl.changeToLeader}). */
    public synchronized void add(RaftServer.Division division, LeaderState state, LogAppender appender) {
        Lead known = lead;
        if (known == null || known.state != state) {
            known = new Lead(
                    state,
                    division,
                    division.getInfo().getCurrentTerm(),
                    System.nanoTime(),
                    new CopyOnWriteArrayList<>());
            lead = known;
        }
        List<LogAppender> appenders = known.appenders;
        for (int i = 0; i < appenders.size(); i++) {
            if (appenders.get(i).getFollowerId().equals(appender.getFollowerId())) {
                appenders.set(i, appender);
                return;
            }
        }
        appenders.add(appender);
    }

    /** Another member leads. */
    public synchronized void clear() {
        Lead known = lead;
        if (known != null && !known.isNow()) {
            lead = null;
        }
    }

    /** The Raft server of this member has ended, which may still say that it leads. */
    public synchronized void end() {
        lead = null;
    }

    /** Whether this member leads, in the term of which {@link #matching} speaks. */
    public boolean areLed() {
        Lead now = lead;
        return now != null && now.isNow();
    }

    private List<LogAppender> appenders() {
        Lead now = lead;
        return now == null ? List.of() : now.appenders;
    }

    boolean isEmpty() {
        return appenders().isEmpty();
    }

    /** For how long this one has not answered; {@link Long#MAX_VALUE} if nothing is known of it. */
    public long silentMillis(String id) {
        Lead now = lead;
        for (LogAppender appender : appenders()) {
            if (now != null && MemberNames.memberId(appender.getFollowerId()).equals(id)) {
                // A new leader backdates the last responses by its election timeout, however long that has grown.
                long led = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - now.beganNanos);
                return Math.min(
                        appender.getFollower().getLastRpcResponseTime().elapsedTimeMs(),
                        led + ElectionTimeout.BASE_MILLIS + ElectionTimeout.JITTER_MILLIS);
            }
        }
        return Long.MAX_VALUE;
    }

    /** Up to where the log of a member is known to match that of this one, {@link Long#MIN_VALUE} if nothing is. */
    public long matching(String id) {
        for (LogAppender appender : appenders()) {
            if (MemberNames.memberId(appender.getFollowerId()).equals(id)) {
                return appender.getFollower().getMatchIndex();
            }
        }
        return Long.MIN_VALUE;
    }

    /** As {@link #matching(String)}, if this is the term in which they are led. */
    long matching(RaftPeerId id, long term) {
        Lead now = lead;
        if (now != null && now.term == term) {
            for (LogAppender appender : now.appenders) {
                if (appender.getFollowerId().equals(id)) {
                    return appender.getFollower().getMatchIndex();
                }
            }
        }
        return Long.MIN_VALUE;
    }

    /**
     * How soon a follower needs new entries.
     *
     * @param isAwaited whether writes wait for the member of an id, whoever else has them
     */
    public ReplicationPriority urgency(FollowerInfo follower, Predicate<String> isAwaited) {
        Lead now = lead;
        ReplicationPriority.Progress own = progress(follower, isAwaited);
        if (now == null || own.isAwaited()) {
            return ReplicationPriority.AT_ONCE;
        }
        RaftConfiguration members = now.division.getRaftConf();
        if (members.getPeer(follower.getId(), RaftPeerRole.LISTENER) != null) {
            return ReplicationPriority.REPLICA;
        }
        if (members.getPeer(follower.getId()) == null
                || !members.getPreviousPeers().isEmpty()) {
            return ReplicationPriority.AT_ONCE; // the members change
        }
        List<ReplicationPriority.Progress> others = new ArrayList<>();
        for (LogAppender other : now.appenders) {
            if (!other.getFollowerId().equals(follower.getId()) && members.getPeer(other.getFollowerId()) != null) {
                others.add(progress(other.getFollower(), isAwaited));
            }
        }
        return ReplicationPriority.ofVoter(own, follower.getLastRpcSendTime().elapsedTimeMs(), others);
    }

    private static ReplicationPriority.Progress progress(FollowerInfo follower, Predicate<String> isAwaited) {
        return new ReplicationPriority.Progress(
                follower.getMatchIndex(),
                isAwaited.test(MemberNames.memberId(follower.getId())),
                follower.getLastRpcResponseTime());
    }

    /** Those that Ratis sends to. */
    public Stream<LogAppender> running() {
        return appenders().stream().filter(LogAppender::isRunning);
    }

    /** Ids of the followers that may lead on, the best first. */
    public List<String> heirs() {
        Lead now = lead;
        return now == null
                ? List.of()
                : heirs(alive().filter(now::votes)
                        .map(appender -> new Heir(
                                MemberNames.memberId(appender.getFollowerId()),
                                appender.getFollower().getMatchIndex()))
                        .toList());
    }

    /** One that answers and votes. */
    record Heir(String id, long matching) {}

    /**
     * First those that have the log but for a few entries, and of these the one that came last: where all members are replaced one
     * after the other, it stays longest.
     *
     * @param heirs in the order in which they came
     */
    static List<String> heirs(List<Heir> heirs) {
        long most = heirs.stream().mapToLong(Heir::matching).max().orElse(0);
        List<Heir> lastFirst = new ArrayList<>(heirs);
        Collections.reverse(lastFirst);
        lastFirst.sort(Comparator.comparing(heir -> heir.matching < most - FEW_ENTRIES));
        return lastFirst.stream().map(Heir::id).toList();
    }

    /** Those that answer. */
    Stream<LogAppender> alive() {
        return running()
                .filter(appender ->
                        appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < SILENT_MILLIS);
    }
}
