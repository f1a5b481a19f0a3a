package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.ratis.link.RaftPeers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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

/** Tracks the followers' progress while this member is the leader, through their log appenders. */
public final class FollowerTracker {
    /** A follower that has not responded for this long is not considered alive. */
    private static final long SILENT_MILLIS = 300;

    /** A lag of this many entries can be made up during a leadership transfer. */
    private static final long FEW_ENTRIES = 100;

    /** One term of leadership, with its appenders in the order in which the followers were added. */
    private record Leadership(
            LeaderState state,
            RaftServer.Division division,
            long term,
            long beganNanos,
            List<LogAppender> appenders,
            Map<RaftPeerId, FollowerLag> lags) {
        boolean isCurrent() {
            DivisionInfo info = division.getInfo();
            return info.isLeader() && info.getCurrentTerm() == term;
        }

        /** Tolerates as much as Ratis does of a quorum: on a busy machine, heartbeats are often late. */
        boolean isResponsive(LogAppender appender) {
            return appender.getFollower().getLastRpcResponseTime().elapsedTimeMs()
                    < division.properties().maxRpcTimeoutMs();
        }

        boolean votes(LogAppender appender) {
            return division.getRaftConf().getCurrentPeers().stream()
                    .anyMatch(voter -> voter.getId().equals(appender.getFollowerId()));
        }
    }

    private volatile @Nullable Leadership lead;

    /**
     * Registers an appender. Ratis creates them when this member already leads the new term
     * ({@code RaftServerImpl.changeToLeader}).
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public synchronized void add(RaftServer.Division division, LeaderState state, LogAppender appender) {
        Leadership known = lead;
        if (known == null || known.state != state) {
            known = new Leadership(
                    state,
                    division,
                    division.getInfo().getCurrentTerm(),
                    System.nanoTime(),
                    new CopyOnWriteArrayList<>(),
                    new ConcurrentHashMap<>());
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

    /** Forgets the followers if the tracked leadership has ended. */
    public synchronized void clear() {
        Leadership known = lead;
        if (known != null && !known.isCurrent()) {
            lead = null;
        }
    }

    /** Forgets the followers after the Raft server has stopped, even if it still reports itself as leader. */
    public synchronized void end() {
        lead = null;
    }

    /** Returns whether this member is still the leader of the term to which {@link #matching} refers. */
    public boolean isLeader() {
        Leadership now = lead;
        return now != null && now.isCurrent();
    }

    private List<LogAppender> appenders() {
        Leadership now = lead;
        return now == null ? List.of() : now.appenders;
    }

    boolean isEmpty() {
        return appenders().isEmpty();
    }

    /**
     * Returns the time since this follower's last response, or 0 if this member does not lead. Voters are replaced for
     * their silence, so it is never much longer than this leadership has lasted.
     */
    public long silentMillis(String id) {
        Leadership now = lead;
        if (now == null) {
            return 0;
        }
        // A new leader backdates the last responses by its election timeout, however long that has grown.
        long limit = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - now.beganNanos)
                + ElectionTimeout.BASE_MILLIS
                + ElectionTimeout.JITTER_MILLIS;
        for (LogAppender appender : now.appenders) {
            if (RaftPeers.memberId(appender.getFollowerId()).equals(id)) {
                return Math.min(appender.getFollower().getLastRpcResponseTime().elapsedTimeMs(), limit);
            }
        }
        return limit; // Ratis has yet to register its appender
    }

    /** Returns a follower's match index, or {@link Long#MIN_VALUE} for an unknown follower. */
    public long matching(String id) {
        for (LogAppender appender : appenders()) {
            if (RaftPeers.memberId(appender.getFollowerId()).equals(id)) {
                return appender.getFollower().getMatchIndex();
            }
        }
        return Long.MIN_VALUE;
    }

    /** As {@link #matching(String)}, but only for the leadership of this term. */
    long matching(RaftPeerId id, long term) {
        Leadership now = lead;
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
     * Returns how soon a follower needs new entries.
     *
     * @param isAwaited tests whether writes wait for a member even if a quorum has them
     */
    public ReplicationPriority priority(FollowerInfo follower, Predicate<String> isAwaited) {
        Leadership now = lead;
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
            return ReplicationPriority.AT_ONCE; // a membership change is in progress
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
                isAwaited.test(RaftPeers.memberId(follower.getId())),
                follower.getLastRpcResponseTime());
    }

    /** Samples each follower's {@link FollowerLag}. Call whenever the commit index or a match index has advanced. */
    public void observeLag(long committed, long toleratedNanos) {
        Leadership now = lead;
        if (now == null) {
            return;
        }
        long time = System.nanoTime();
        for (LogAppender appender : now.appenders) {
            now.lags
                    .computeIfAbsent(appender.getFollowerId(), id -> new FollowerLag(toleratedNanos))
                    .observe(committed, appender.getFollower().getMatchIndex(), time);
        }
    }

    /** Returns the delay in milliseconds of each follower that is persistently slower than the quorum, by id. */
    public Map<String, Long> slowFollowers() {
        Leadership now = lead;
        Map<String, Long> slow = new HashMap<>();
        if (now != null && now.isCurrent()) {
            now.lags.forEach((id, lag) -> {
                long nanos = lag.delayNanos(System.nanoTime());
                if (nanos > 0) {
                    slow.put(RaftPeers.memberId(id), TimeUnit.NANOSECONDS.toMillis(nanos));
                }
            });
        }
        return slow;
    }

    /** Returns the running appenders. */
    public Stream<LogAppender> running() {
        return appenders().stream().filter(LogAppender::isRunning);
    }

    /** Returns the ids of the candidates for a leadership transfer, best first. */
    public List<String> successors() {
        Leadership now = lead;
        return now == null
                ? List.of()
                : successors(running()
                        .filter(now::votes)
                        .filter(now::isResponsive)
                        .map(appender -> new Successor(
                                RaftPeers.memberId(appender.getFollowerId()),
                                appender.getFollower().getMatchIndex()))
                        .toList());
    }

    /** A responsive voter and its match index. */
    record Successor(String id, long matching) {}

    /**
     * Ranks the candidates that are nearly caught up first, and among them the one added last: in a rolling replacement
     * of all members it stays longest.
     *
     * @param heirs in the order in which they were added
     */
    static List<String> successors(List<Successor> heirs) {
        long most = heirs.stream().mapToLong(Successor::matching).max().orElse(0);
        List<Successor> lastFirst = new ArrayList<>(heirs);
        Collections.reverse(lastFirst);
        lastFirst.sort(Comparator.comparing(heir -> heir.matching < most - FEW_ENTRIES));
        return lastFirst.stream().map(Successor::id).toList();
    }

    /** Returns the appenders whose followers have responded recently. */
    Stream<LogAppender> alive() {
        return running()
                .filter(appender ->
                        appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < SILENT_MILLIS);
    }
}
