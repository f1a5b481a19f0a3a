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

/** Builds the Ratis configuration, overriding the defaults that do not suit a cache. */
final class ServerProperties {
    private static final TimeDuration NEVER = TimeDuration.valueOf(36_500, TimeUnit.DAYS);
    private static final long ELECTION_MIN_MILLIS = ElectionTimeout.BASE_MILLIS;
    private static final long ELECTION_MAX_MILLIS = ELECTION_MIN_MILLIS + ElectionTimeout.JITTER_MILLIS;

    /** How long a joining member may be unresponsive while it installs a large snapshot. */
    private static final long STAGING_MILLIS = 60_000;

    /**
     * The largest entry that any member may write, plus Ratis' overhead. Independent of this member's own limit,
     * because it also reads entries from other members and from earlier settings.
     */
    private static final int MAX_ENTRY_BYTES = (4 << 20) + (64 << 10);

    private ServerProperties() {}

    static RaftProperties of(MemberSettings settings, Path directory) {
        RaftProperties p = new RaftProperties();
        if (settings.cluster() == null) {
            configureSingleNode(p);
        } else {
            configureCluster(p, Objects.requireNonNull(settings.address()), settings.operationTimeout());
        }
        RaftServerConfigKeys.setStorageDir(p, List.of(directory.toFile()));
        // StartupChecks gives a better message, but a group may be formed long after those checks.
        RaftServerConfigKeys.setStorageFreeSpaceMin(p, SizeInBytes.valueOf(StartupChecks.MIN_FREE_BYTES));

        // Never close the server after a JVM pause: Raft copes with a member that returns.
        RaftServerConfigKeys.setCloseThreshold(p, NEVER);
        // The state machine deduplicates retries; Ratis' retry cache would only add GC load.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, millis(1));

        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(MAX_ENTRY_BYTES));
        // The leader receives nothing from a follower while a chunk is in flight, and steps down if that takes too
        // long.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf(512 << 10));
        // Otherwise each commit would append an entry with the commit index, which only serves a start without a
        // leader.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // Lagging followers get the snapshot. Purge even a few entries, because they may be large.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        // The previous snapshot may be in transfer to a follower. Temporary files may occupy memory, so durability
        // memory keeps only one, and a transfer that has not opened its file yet restarts.
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, settings.durability() == Durability.MEMORY ? 1 : 2);
        return p;
    }

    private static void configureSingleNode(RaftProperties p) {
        RaftConfigKeys.Rpc.setType(p, new LocalRpcType());
        // A single node cannot lose leadership to anyone: check rarely, elect immediately, and never step down after a
        // pause.
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(1000));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(2000));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(1));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(2));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, NEVER);
    }

    private static void configureCluster(RaftProperties p, InetSocketAddress listen, Duration operationTimeout) {
        RaftConfigKeys.Rpc.setType(p, new HookedRpcType());
        GrpcConfigKeys.Server.setHost(p, listen.getHostString());
        GrpcConfigKeys.Server.setPort(p, listen.getPort());
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, millis(ELECTION_MIN_MILLIS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, millis(ELECTION_MAX_MILLIS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, millis(ELECTION_MIN_MILLIS / 5));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, millis(ELECTION_MAX_MILLIS / 3));
        // A later vote would not be counted.
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, millis(2 * ELECTION_MAX_MILLIS));
        // A leader steps down after a longer JVM pause (RaftServerProxy.handleJvmPause): not before its followers time
        // out.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                p, millis(ElectionTimeout.limitMillis(operationTimeout) + ElectionTimeout.JITTER_MILLIS));
        RaftServerConfigKeys.setStagingTimeout(p, millis(STAGING_MILLIS));
        // Otherwise Ratis treats requests with the same first index as duplicates, whatever their terms and lengths,
        // and stops responding if a snapshot comes in between. FollowerAckGuard does this job instead.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
