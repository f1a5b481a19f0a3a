package io.concordcache.raft.ratis;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Serves this member's snapshot in chunks to a member whose own is corrupt; see
 * {@link io.concordcache.raft.ratis.storage.SnapshotRepair}.
 */
public final class SnapshotChunkReader {
    private static final int CHUNK_BYTES = 1 << 20;

    private SnapshotChunkReader() {}

    /**
     * Reads a chunk. Blocks.
     *
     * @param wanted requests a new snapshot
     * @param members Ratis' configuration file
     * @throws StoreUnavailableException if no snapshot reaches the requested index; one is then requested
     */
    public static Response read(
            RatisMember member, RatisStateMachine machine, Runnable wanted, Path members, PeerRequest.Fetch asked) {
        if (!member.hasGroup()) {
            throw new StoreUnavailableException("this member has not joined a Raft group yet");
        }
        TermIndex at = asked.index() < 0 ? machine.latestSnapshot() : TermIndex.valueOf(asked.term(), asked.index());
        if (at == null || at.getIndex() < asked.from()) {
            wanted.run();
            throw new StoreUnavailableException("no snapshot reaches index " + asked.from() + " yet; retry later");
        }
        try (FileChannel file =
                FileChannel.open(machine.snapshotFile(at.getTerm(), at.getIndex()), StandardOpenOption.READ)) {
            long left = Math.max(0, file.size() - Math.max(0, asked.offset()));
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, left));
            for (int read = 0; read >= 0 && chunk.hasRemaining(); ) {
                read = file.read(chunk, asked.offset() + chunk.position());
            }
            return new Response.SnapshotChunk(
                    at.getTerm(),
                    at.getIndex(),
                    file.size(),
                    Bytes.wrap(Files.readAllBytes(members)),
                    Bytes.wrap(Arrays.copyOf(chunk.array(), chunk.position())));
        } catch (IOException | IllegalArgumentException e) {
            throw new StoreUnavailableException("the snapshot cannot be read: " + e, e);
        }
    }
}
