package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.ratis.SnapshotChunkReader;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import java.nio.file.Path;

/** Triggers this member's snapshots, and serves their chunks to members whose own snapshot is corrupt. */
public final class MemberSnapshots {
    private final Replica replica;
    private final GroupCommit commit;
    private final Path membersFile;

    /** @param group Ratis' storage directory for the Raft group */
    public MemberSnapshots(Replica replica, GroupCommit commit, Path group) {
        this.replica = replica;
        this.commit = commit;
        this.membersFile = group.resolve("current/raft-meta.conf");
    }

    /** Requests a snapshot at the next entry, and appends a tick to trigger it. */
    public void requestSnapshot() {
        replica.stateMachine().requestSnapshot();
        tick();
    }

    /** Triggers a snapshot that is due on an idle cluster: a tick makes the state machine check the interval. */
    public void snapshotIfIdle() {
        if (replica.isLeading() && replica.stateMachine().hasGrown()) {
            tick();
        }
    }

    private void tick() {
        var _ = commit.submit(new ControlCommand.Tick(), 1);
    }

    /**
     * Reads a chunk of the newest snapshot for another member.
     *
     * @throws io.concordcache.raft.store.StoreUnavailableException if there is no snapshot yet; one is then taken
     */
    public Response readChunk(PeerRequest.Fetch fetch) {
        return SnapshotChunkReader.read(
                replica.member(), replica.stateMachine(), this::requestSnapshot, membersFile, fetch);
    }
}
