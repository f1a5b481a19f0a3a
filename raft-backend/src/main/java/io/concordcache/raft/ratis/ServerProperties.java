package io.concordcache.raft.ratis;

import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.ratis.transport.HookedRpcType;
import io.concordcache.raft.ratis.transport.LocalRpcType;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** What we tell Ratis, where its defaults do not fit a cache. */
final class ServerProperties {
    private static final TimeDuration NEVER = TimeDuration.valueOf(36_500, TimeUnit.DAYS);
    private static final long ELECTION_MIN_MILLIS = ElectionTimeout.BASE_MILLIS;
    private static final long ELECTION_MAX_MILLIS = ELECTION_MIN_MILLIS + ElectionTimeout.JITTER_MILLIS;

    /** One that joins may be silent for so long, while it is busy with a large snapshot. */
    private static final long STAGING_MILLIS = 60_000;

    /**
     * The largest entry that any member may write, and what Ratis adds. Not what this member may write: it reads what it
     * wrote under another setting, and what others send.
     */
    private static final int MAX_ENTRY_BYTES = (4 << 20) + (64 << 10);

    private ServerProperties() {}

    static RaftProperties of(MemberSettings settings, Path directory) {
        RaftProperties p = new RaftProperties();
        if (settings.cluster() == null) {
            alone(p);
        } else {
            inCluster(p, Objects.requireNonNull(settings.address()), settings.operationTimeout());
        }
        RaftServerConfigKeys.setStorageDir(p, List.of(directory.toFile()));
        // StartupChecks says it better, but a group may be formed long after them.
        RaftServerConfigKeys.setStorageFreeSpaceMin(p, SizeInBytes.valueOf(StartupChecks.MIN_FREE_BYTES));

        // However long the JVM was paused: it comes back, and Raft sees to the rest.
        RaftServerConfigKeys.setCloseThreshold(p, NEVER);
        // Outcomes are kept in the state machine; Ratis' own cache of replies only gives the collector work.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, millis(1));

        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(MAX_ENTRY_BYTES));
        // While a piece is on its way the leader hears nothing of that follower, and steps down if that takes too long.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf(512 << 10));
        // On, each commit would be followed by an entry that says how far it went, for a start without a leader.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // Who is behind gets the snapshot; however few entries it has replaced, they may be large.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        // The one before may be on its way to a follower. Temporary files may be in memory, so there a transfer
        // that has not opened its file yet starts again.
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, settings.durability() == Durability.MEMORY ? 1 : 2);
        return p;
    }

    private static void alone(RaftProperties p) {
        RaftConfigKeys.Rpc.setType(p, new LocalRpcType());
        // There is nobody to lose the lead to: looked after seldom, elected at once, and kept over every pause.
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(1000));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(2000));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(1));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(2));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, NEVER);
    }

    private static void inCluster(RaftProperties p, InetSocketAddress listen, Duration operationTimeout) {
        RaftConfigKeys.Rpc.setType(p, new HookedRpcType());
        GrpcConfigKeys.Server.setHost(p, listen.getHostString());
        GrpcConfigKeys.Server.setPort(p, listen.getPort());
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(ELECTION_MIN_MILLIS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(ELECTION_MAX_MILLIS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(ELECTION_MIN_MILLIS / 5));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(ELECTION_MAX_MILLIS / 3));
        // Nobody counts a vote that comes later.
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, millis(2 * ELECTION_MAX_MILLIS));
        // After a longer pause a leader steps down (RaftServerProxy.handleJvmPause): not before the followers would
        // time out.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                p, millis(ElectionTimeout.limitMillis(operationTimeout) + ElectionTimeout.JITTER_MILLIS));
        RaftServerConfigKeys.setStagingTimeout(p, millis(STAGING_MILLIS));
        // On, it would take requests that begin with the same index for the same, whatever their terms and lengths, and
        // answer nothing any more after a snapshot that comes in between. What it is for, FollowerLog does.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
