package io.concordcache.raft.near;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Stands in for an entry whose value the client already has: its version and expiry time, with a checksum as the value. The version alone
 * would not do, because a cluster that has lost the end of its log can assign it again.
 */
public final class EntryDigest {
    private EntryDigest() {}

    public static Entry of(Entry entry) {
        return Entry.of(checksum(entry.value()), entry.version(), entry.expiresAtMillis());
    }

    /** Returns whether the digest is that of this value and version, with any expiry time. */
    public static boolean matches(Entry digest, Entry known) {
        return digest.version() == known.version() && digest.value().equals(checksum(known.value()));
    }

    private static Bytes checksum(Bytes value) {
        CRC32C crc = new CRC32C();
        crc.update(value.unwrap());
        return Bytes.wrap(
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }
}
