package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.ratis.SnapshotChunkReader;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.nio.file.Path;

/** The snapshots of this member: when they are taken, and pieces of them for members whose own are damaged. */
public final class MemberSnapshots {
    private final Replica replica;
    private final GroupCommit commit;
    private final Path membersFile;

    /** @param group where Ratis keeps what it has of the group */
    public MemberSnapshots(Replica replica, GroupCommit commit, Path group) {
        this.replica = replica;
        this.commit = commit;
        this.membersFile = group.resolve("current/raft-meta.conf");
    }

    /** Takes a snapshot with the next entry, which comes at once. */
    public void want() {
        replica.stateMachine().wantSnapshot();
        tick();
    }

    /** Takes the snapshot that is due while nobody writes: a tick makes the state machine look at the clock. */
    public void shortenIdleLog() {
        if (replica.isLeading() && replica.stateMachine().hasGrown()) {
            tick();
        }
    }

    private void tick() {
        var unused = commit.submit(new Command.Tick(), 1);
    }

    /** @throws io.concordcache.raft.store.StoreUnavailableException if there is none yet; then one is taken */
    public Response piece(Request.Fetch fetch) {
        return SnapshotChunkReader.read(replica.member(), replica.stateMachine(), this::want, membersFile, fetch);
    }
}
