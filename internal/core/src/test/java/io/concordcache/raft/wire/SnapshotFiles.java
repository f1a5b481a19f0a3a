package io.concordcache.raft.wire;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Creates snapshots that have a valid digest but that a member must reject. */
public final class SnapshotFiles {
    public static final int DIGEST_LENGTH = 32;

    private SnapshotFiles() {}

    /** Creates an empty snapshot of the given cluster. */
    public static byte[] ofCluster(String name) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateView view = new CacheMachine(CommandCodec::decodeCommand).view()) {
            var _ = SnapshotCodec.write(view, name, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** Creates an empty snapshot in a future format version. */
    public static byte[] ofNewerFormat(byte[] snapshot) {
        byte[] newer = snapshot.clone();
        newer[SnapshotCodec.MAGIC.length]++;
        return withDigest(newer);
    }

    /** Sets the digest to match the content. */
    static byte[] withDigest(byte[] snapshot) {
        int length = snapshot.length - DIGEST_LENGTH;
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(snapshot, length));
            System.arraycopy(digest, 0, snapshot, length, DIGEST_LENGTH);
            return snapshot;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
