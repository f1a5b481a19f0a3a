package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one snapshot to one follower, over a connection of its own, chunk by chunk. */
final class SnapshotSender implements Link.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
    /** The follower replies to the last chunk once the file is in place, and loads it afterwards. */
    private static final long REPLY_TIMEOUT_SECONDS = 300;

    private static final long POLL_MILLIS = 200;
    /**
     * How long to wait for compression to be negotiated: chunks are large and few, so the first should be compressed
     * too.
     */
    private static final long NEGOTIATION_MILLIS = 500;

    /** Connects to the follower. */
    interface Dialer {
        Link connect(String threadName, Link.Receiver receiver) throws IOException;
    }

    private final LogAppenderBase appender;
    private final Dialer dialer;
    private final SnapshotInfo snapshot;
    private final Runnable progressed;
    private volatile CompletableFuture<InstallSnapshotReplyProto> next = new CompletableFuture<>();

    SnapshotSender(LogAppenderBase appender, Dialer dialer, SnapshotInfo snapshot, Runnable progressed) {
        this.progressed = progressed;
        this.appender = appender;
        this.dialer = dialer;
        this.snapshot = snapshot;
    }

    /**
     * Sends the snapshot, and blocks until the follower has it or an equivalent state.
     *
     * @throws IOException if the follower rejects it or does not respond
     */
    void send(ClusterId clusterId) throws IOException {
        FollowerInfo follower = appender.getFollower();
        try (Link link = dialer.connect("concord-snapshot-link", this)) {
            link.awaitCompression(NEGOTIATION_MILLIS);
            long id = 0;
            for (InstallSnapshotRequestProto chunk :
                    appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
                next = new CompletableFuture<>();
                InstallSnapshotRequestProto stamped = chunk.toBuilder()
                        .setServerRequest(ClusterIdField.stamp(chunk.getServerRequest().toBuilder(), clusterId))
                        .build();
                if (!RaftFrames.send(link, Link.Kind.INSTALL_SNAPSHOT, id++, stamped)) {
                    throw new IOException("the follower closed the connection");
                }
                follower.updateLastRpcSendTime(false);
                InstallSnapshotReplyProto reply = await(link);
                if (reply == null || !handleReply(reply)) {
                    return;
                }
            }
        }
        follower.setSnapshotIndex(snapshot.getTermIndex().getIndex());
        LOG.info("{} has the snapshot", follower.getName());
    }

    /** Waits for a reply. Returns null if this member is no longer the leader. */
    private @Nullable InstallSnapshotReplyProto await(Link link) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(REPLY_TIMEOUT_SECONDS);
        while (appender.isRunning()) {
            try {
                InstallSnapshotReplyProto reply = next.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                appender.getFollower().updateLastRpcResponseTime();
                progressed.run();
                return reply;
            } catch (TimeoutException e) {
                if (!link.isOpen() || System.nanoTime() - deadline >= 0) {
                    throw new IOException("the follower did not respond", e);
                }
                // The follower is busy with the snapshot, and presumed alive while the connection is open.
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
        }
        return null;
    }

    private boolean handleReply(InstallSnapshotReplyProto reply) throws IOException {
        FollowerInfo follower = appender.getFollower();
        return switch (reply.getResult()) {
            case SUCCESS -> {
                follower.setAttemptedToInstallSnapshot();
                yield true;
            }
            case IN_PROGRESS -> true;
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                // It has committed at least this far. Its reply to a chunk omits the index, which reads as 0.
                long index = Math.max(snapshot.getTermIndex().getIndex(), reply.getSnapshotIndex());
                follower.setSnapshotIndex(index);
                follower.setAttemptedToInstallSnapshot();
                appender.getLeaderState().onFollowerCommitIndex(follower, index);
                follower.updateNextIndex(index + 1);
                yield false;
            }
            case NOT_LEADER -> {
                var _ = appender.onFollowerTerm(reply.getTerm());
                yield false;
            }
            default -> throw new IOException("the follower rejected the snapshot: " + reply.getResult());
        };
    }

    @Override
    public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
        if (kind == Link.Kind.INSTALL_SNAPSHOT_REPLY) {
            next.complete(InstallSnapshotReplyProto.parseFrom(LinkServer.in(body)));
        } else {
            next.completeExceptionally(new IOException(
                    kind == Link.Kind.FAILURE
                            ? "the follower failed: " + StandardCharsets.UTF_8.decode(body)
                            : "unexpected reply of kind " + kind));
        }
    }

    @Override
    public void closed() {
        next.completeExceptionally(new IOException("the follower closed the connection"));
    }
}
