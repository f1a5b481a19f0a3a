package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a corrupt snapshot with another member's, before the server starts. The member keeps its log and vote, so it
 * loses nothing that it has acknowledged: the replacement reaches at least the same index and holds only committed
 * entries.
 */
public final class SnapshotRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRepair.class);
    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_MILLIS = 200;

    private final String clusterName;
    private final ClusterSettings cluster;
    private final Path current;
    private final Path snapshots;
    private final MemberChannels channels;
    private final BooleanSupplier givenUp;

    /**
     * @param group the directory of the group
     * @param givenUp whether the start was cancelled
     */
    public SnapshotRepair(
            String clusterName, ClusterSettings cluster, Path group, MemberChannels channels, BooleanSupplier givenUp) {
        this.clusterName = clusterName;
        this.cluster = cluster;
        this.current = group.resolve(RaftStorageDirectory.CURRENT_DIR_NAME);
        this.snapshots = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        this.channels = channels;
        this.givenUp = givenUp;
    }

    /**
     * Replaces the newest snapshot if it is corrupt. Blocks until another member has supplied one.
     *
     * @return false if it is not corrupt, or no member supplied one within the timeout
     */
    public boolean repair() {
        try {
            List<SnapshotFile> mine = SnapshotFile.list(snapshots);
            SnapshotFile newest = SnapshotFile.newest(mine);
            if (newest == null
                    || SnapshotCodec.isTooNew(newest.file())
                    || SnapshotFile.isIntact(newest.file(), clusterName)) {
                return false;
            }
            LOG.warn("the snapshot {} is corrupt; requesting a replacement from {}", newest.file(), cluster.others());
            long deadline = System.nanoTime() + REPAIR_TIMEOUT.toNanos();
            while (!givenUp.getAsBoolean() && System.nanoTime() - deadline < 0) {
                for (Member other : cluster.others()) {
                    if (fetch(other, newest.index(), mine)) {
                        return true;
                    }
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            }
        } catch (IOException e) {
            LOG.warn("cannot replace the corrupt snapshot in {}: {}", snapshots, e.toString());
        }
        return false;
    }

    /** Downloads and installs a member's snapshot. Returns false if it supplied no intact one. */
    private boolean fetch(Member other, long from, List<SnapshotFile> damaged) throws IOException {
        Path temporary = PrivateFiles.createIfMissing(snapshots.resolve("fetched.tmp"));
        Response.@Nullable SnapshotChunk last = null;
        try (FileChannel file = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            do {
                last = fetchChunk(other, last, from, file.position());
                if (last == null || last.content().length() == 0) {
                    return false;
                }
                ByteBuffer content = ByteBuffer.wrap(last.content().unwrap());
                while (content.hasRemaining()) {
                    var _ = file.write(content);
                }
            } while (file.position() < last.length());
        }
        if (!SnapshotFile.isIntact(temporary, clusterName)) {
            return false;
        }
        adoptMembers(last.members());
        Path target = snapshots.resolve(SimpleStateMachineStorage.getSnapshotFileName(last.term(), last.index()));
        DurableFiles.syncFile(temporary);
        DurableFiles.move(temporary, target);
        var _ = SnapshotFile.saveChecksum(target);
        for (SnapshotFile old : damaged) {
            if (!old.file().equals(target)) {
                Files.deleteIfExists(SnapshotFile.checksumFile(old.file()));
                Files.deleteIfExists(old.file());
            }
        }
        LOG.warn("replaced the corrupt snapshot with the snapshot of {} at index {}", other, last.index());
        return true;
    }

    /** Returns the next chunk, or null if it is currently unavailable. */
    private Response.@Nullable SnapshotChunk fetchChunk(
            Member other, Response.@Nullable SnapshotChunk before, long from, long offset) {
        PeerRequest.Fetch fetch = before == null
                ? new PeerRequest.Fetch(from, -1, -1, 0)
                : new PeerRequest.Fetch(from, before.term(), before.index(), offset);
        try {
            Response answer =
                    channels.call(other, fetch, CHUNK_TIMEOUT).get(2 * CHUNK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            LOG.debug("{} responded with {}", other, answer.getClass());
            return answer instanceof Response.SnapshotChunk piece ? piece : null;
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("{} did not respond", other, e);
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while replacing a corrupt snapshot", e);
        }
    }

    /**
     * Adopts the sender's configuration if it is newer: the snapshot may cover a membership change that this member
     * missed.
     */
    private void adoptMembers(Bytes theirs) throws IOException {
        Path file = current.resolve(RaftConfigFileGuard.NAME);
        LogEntryProto offered = LogEntryProto.parseFrom(theirs.unwrap());
        if (Files.exists(file)
                && LogEntryProto.parseFrom(Files.readAllBytes(file)).getIndex() >= offered.getIndex()) {
            return;
        }
        DurableFiles.replace(file, theirs.unwrap());
    }
}
