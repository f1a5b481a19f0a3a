package io.concordcache.raft.wire;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.StateView;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardRecoveryState;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.store.memory.JvmHeap;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongBiFunction;

/**
 * Encodes and decodes snapshots. The format is "CONCORD\n", 1 byte version, length-prefixed records, and a 32-byte
 * SHA-256 digest of everything before it. The first record holds the cluster name and the clock; every other starts
 * with a tag. Records follow the order of {@link StateView}, so replicas with equal state write identical snapshots.
 */
public final class SnapshotCodec {
    static final byte[] MAGIC = "CONCORD\n".getBytes(StandardCharsets.US_ASCII);
    /** The newest format version. A snapshot's version is its {@link FeatureLevel}. */
    static final int VERSION = FeatureLevel.LATEST;

    private static final int DIGEST_LENGTH = 32;
    private static final int BUFFER = 1 << 16;
    private static final int LONGEST_NAME = 100;

    /** The minimum size of an entry record's length, tag, cache id, version, deadline, and key and value lengths. */
    private static final int ENTRY_FRAMING_BYTES = 21;

    private enum Tag {
        SESSION,
        OUTCOMES,
        CACHE,
        LOCK,
        ENTRY,
        END,
        TRANSFER_PART,
        LEASE,
        GUARD,
        LAST_WRITE,
        SOFT_LOCK,
        CONTENDED,
        ENDED_LOCK,
        LEVEL,
        ABSENT_KEY,
        SHARD,
        PARTITION,
        STAGED,
        SHARD_RECOVERY,
        WRITE_TIMES,
        PREFIX_FLOOR,
        LOCKED_PREFIXES,
        VERSION_FLOOR,
        EPOCHS
    }

    private SnapshotCodec() {}

    /** The cluster and timestamp of a snapshot. */
    public record Origin(String cluster, long lastStamp) {}

    /** Returns a close lower bound on the bytes that the cache entries of this state take in a snapshot. */
    public static long entryBytes(CacheState state) {
        return state.storedCaches().stream()
                .mapToLong(cache -> state.bytes(cache.id()) + (long) state.size(cache.id()) * ENTRY_FRAMING_BYTES)
                .sum();
    }

    /** Writes and closes the view; returns the number of bytes. Does not close the stream. */
    public static long write(StateView view, String cluster, OutputStream out) throws IOException {
        return write(view, cluster, Epochs.NONE, out);
    }

    /** Like {@link #write(StateView, String, OutputStream)}, with the epochs of the log that the snapshot replaces. */
    public static long write(StateView view, String cluster, Epochs epochs, OutputStream out) throws IOException {
        return write(new Origin(cluster, view.lastStamp()), epochs, view::drain, view.level(), true, out);
    }

    /**
     * Like {@link #write(StateView, String, OutputStream)}, but in version 1, which all releases read and which
     * contains all entries. A {@link StateView#isSharded sharded} state does not have all entries, so it has version 2, which older
     * releases refuse, and lists its partitions without their contents.
     */
    public static long writeBackup(StateView view, String cluster, OutputStream out) throws IOException {
        return write(
                view, cluster, view.isSharded() ? FeatureLevel.PARTITIONED_CACHES : FeatureLevel.INITIAL, false, out);
    }

    /** Supplies the records of a snapshot. */
    public interface Source {
        void visit(StateView.Visitor<IOException> visitor) throws IOException;
    }

    /** Writes a snapshot in version 1 from any source. Does not close the stream. */
    public static void writeBackup(Origin origin, Source source, OutputStream out) throws IOException {
        var _ = write(origin, Epochs.NONE, source, FeatureLevel.INITIAL, false, out);
    }

    private static long write(StateView view, String cluster, int version, boolean withPartitions, OutputStream out)
            throws IOException {
        return write(new Origin(cluster, view.lastStamp()), Epochs.NONE, view::drain, version, withPartitions, out);
    }

    private static long write(
            Origin origin, Epochs epochs, Source source, int version, boolean withPartitions, OutputStream out)
            throws IOException {
        MessageDigest digest = sha256();
        Writer writer = new Writer(new DigestOutputStream(out, digest), version, withPartitions);
        writer.header(origin.cluster(), origin.lastStamp());
        writer.epochs(epochs);
        source.visit(writer);
        writer.end();
        out.write(digest.digest());
        return writer.written + DIGEST_LENGTH;
    }

    /**
     * Verifies a snapshot's digest, then reads it.
     *
     * @throws CorruptDataException if the file is corrupt, has an unsupported format version or belongs to another
     *     cluster
     */
    public static CacheMachine read(Path file, String cluster) throws IOException {
        return verify(file, cluster).read();
    }

    /**
     * Checks the digest and the header of a file, in constant memory.
     *
     * @throws CorruptDataException if the file is corrupt, has an unsupported format version or belongs to another
     *     cluster
     */
    public static Verified verify(Path file, String cluster) throws IOException {
        long size = Files.size(file);
        if (size < MAGIC.length + 1 + DIGEST_LENGTH) {
            throw corrupt(file, "truncated: " + size + " bytes");
        }
        checkDigest(file, size);
        try (InputStream in = Files.newInputStream(file)) {
            Origin origin = new Reader(in, size).origin();
            if (!origin.cluster.equals(cluster)) {
                throw new CorruptDataException("it belongs to the cluster '" + Reader.sanitize(origin.cluster)
                        + "', not to '" + cluster + "'");
            }
            return new Verified(file, size, origin);
        } catch (CorruptDataException e) {
            throw corrupt(file, String.valueOf(e.getMessage()));
        }
    }

    /**
     * A file whose digest and header are valid. Its methods throw {@link CorruptDataException} for a malformed record.
     */
    public static final class Verified {
        private final Path file;
        private final long size;
        private final Origin origin;

        private Verified(Path file, long size, Origin origin) {
            this.file = file;
            this.size = size;
            this.origin = origin;
        }

        /** Builds the state. */
        public CacheMachine read() throws IOException {
            CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand, JvmHeap.layout());
            visit(machine.restore(origin.lastStamp));
            return machine;
        }

        /** Sums a function over all cache entries, without building the state. */
        public long sum(ToLongBiFunction<Bytes, Entry> measure) throws IOException {
            EntrySumVisitor sum = new EntrySumVisitor(measure);
            visit(sum);
            return sum.total();
        }

        private void visit(StateView.Visitor<RuntimeException> visitor) throws IOException {
            try (BufferedInputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER)) {
                Reader reader = new Reader(in, size);
                var _ = reader.origin();
                reader.visit(visitor);
                if (in.readNBytes(DIGEST_LENGTH + 1).length != DIGEST_LENGTH) {
                    throw new CorruptDataException("unexpected data after the end of the snapshot");
                }
            } catch (CorruptDataException | IllegalStateException e) {
                throw corrupt(file, String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Streams a snapshot of any cluster to a visitor. The digest comes last, so the visited data can be trusted only
     * after this method returns.
     *
     * @throws CorruptDataException if it is corrupt, truncated, or has an unsupported format version
     */
    public static <X extends Exception> Origin read(InputStream in, StateView.Visitor<X> visitor)
            throws IOException, X {
        MessageDigest digest = sha256();
        Reader reader = new Reader(new DigestInputStream(in, digest), Long.MAX_VALUE);
        Origin origin = reader.origin();
        reader.visit(visitor);
        byte[] computed = digest.digest();
        if (!MessageDigest.isEqual(computed, in.readNBytes(DIGEST_LENGTH))) {
            throw new CorruptDataException("its SHA-256 does not match its content");
        }
        if (in.read() >= 0) {
            throw new CorruptDataException("unexpected data after the end of the snapshot");
        }
        return origin;
    }

    /**
     * Returns whether the file is an intact snapshot from a newer release, at a feature level that this one does not
     * support.
     */
    public static boolean isTooNew(Path file) throws IOException {
        byte[] start;
        try (InputStream in = Files.newInputStream(file)) {
            start = in.readNBytes(MAGIC.length + 1);
        }
        if (start.length <= MAGIC.length || Byte.toUnsignedInt(start[MAGIC.length]) <= VERSION) {
            return false;
        }
        try {
            checkDigest(file, Files.size(file));
            return true;
        } catch (CorruptDataException e) {
            return false;
        }
    }

    /** Returns the epochs in a verified snapshot. If it has any, their record follows the header. */
    public static Epochs readEpochs(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            Reader reader = new Reader(in, Files.size(file));
            var _ = reader.origin();
            ByteReader first = reader.record();
            return EnumCodec.read(first, Tag.values(), "snapshot record") == Tag.EPOCHS
                    ? Epochs.readFrom(first)
                    : Epochs.NONE;
        }
    }

    private static void checkDigest(Path file, long size) throws IOException {
        MessageDigest digest = sha256();
        byte[] buffer = new byte[BUFFER];
        try (InputStream in = Files.newInputStream(file)) {
            long left = size - DIGEST_LENGTH;
            while (left > 0) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    throw corrupt(file, "truncated while being read");
                }
                digest.update(buffer, 0, read);
                left -= read;
            }
            if (!MessageDigest.isEqual(digest.digest(), in.readNBytes(DIGEST_LENGTH))) {
                throw corrupt(file, "its SHA-256 does not match its content");
            }
        }
    }

    private static CorruptDataException corrupt(Path file, String why) {
        return new CorruptDataException("corrupt snapshot " + file + ": " + why);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static final class Writer implements StateView.Visitor<IOException> {
        private final OutputStream out;
        private final int version;
        private final boolean withPartitions;
        private final ByteWriter length = new ByteWriter(10);
        private final ByteWriter content = new ByteWriter(1024);
        private long written;

        Writer(OutputStream out, int version, boolean withPartitions) {
            this.withPartitions = withPartitions;
            this.version = version;
            this.out = out;
        }

        void header(String cluster, long lastStamp) throws IOException {
            out.write(MAGIC);
            out.write(version);
            written = MAGIC.length + 1L;
            content.writeString(cluster);
            content.writeLong(lastStamp);
            flush();
        }

        @Override
        public void level(int level, long historyFloor) throws IOException {
            if (version > FeatureLevel.INITIAL) {
                begin(Tag.LEVEL);
                content.writeByte(Math.min(level, version));
                content.writeLong(historyFloor);
                flush();
            }
        }

        @Override
        public void absentKey(int hash, long stamp) throws IOException {
            if (version > FeatureLevel.INITIAL) {
                begin(Tag.ABSENT_KEY);
                content.writeVarLong(Integer.toUnsignedLong(hash));
                content.writeLong(stamp);
                flush();
            }
        }

        @Override
        public void session(ClientId client, long acknowledged, long usedAtMillis) throws IOException {
            begin(Tag.SESSION);
            writeClient(client);
            content.writeVarLong(acknowledged);
            content.writeVarLong(usedAtMillis);
            flush();
        }

        @Override
        public void outcomes(ClientId client, long sequence, List<List<Outcome>> outcomes) throws IOException {
            begin(Tag.OUTCOMES);
            writeClient(client);
            content.writeVarLong(sequence);
            content.writeVarLong(outcomes.size());
            for (List<Outcome> ofCommand : outcomes) {
                content.writeVarLong(ofCommand.size());
                ofCommand.forEach(outcome -> OutcomeCodec.write(content, outcome));
            }
            flush();
        }

        @Override
        public void lease(String holder, long millis) throws IOException {
            begin(Tag.LEASE);
            content.writeString(holder);
            content.writeVarLong(millis);
            flush();
        }

        @Override
        public void transferPart(long id, int count, long deadlineMillis, Bytes part) throws IOException {
            begin(Tag.TRANSFER_PART);
            content.writeLong(id);
            content.writeVarLong(count);
            content.writeVarLong(deadlineMillis);
            content.writeBytes(part);
            flush();
        }

        @Override
        public void shard(ShardIdentity identity) throws IOException {
            if (version >= FeatureLevel.PARTITIONED_CACHES) {
                begin(Tag.SHARD);
                ShardCodec.writeIdentity(content, identity);
                flush();
            }
        }

        @Override
        public void shardRecovery(ShardRecoveryState recovery) throws IOException {
            if (version >= FeatureLevel.SHARD_RECOVERY) {
                begin(Tag.SHARD_RECOVERY);
                RecoveryCodec.writeState(content, recovery);
                flush();
            }
        }

        @Override
        public void writeTimes(long partitionId, Bytes times) throws IOException {
            begin(Tag.WRITE_TIMES);
            content.writeLong(partitionId);
            content.writeBytes(times);
            flushFor(partitionId);
        }

        @Override
        public void partition(long partitionId, Partition partition) throws IOException {
            begin(Tag.PARTITION);
            content.writeLong(partitionId);
            ShardCodec.writePartition(content, partition);
            flush();
        }

        @Override
        public void staged(long partitionId, SlotChunk chunk) throws IOException {
            begin(Tag.STAGED);
            content.writeLong(partitionId);
            ShardCodec.writeChunk(content, chunk);
            flushFor(partitionId);
        }

        /** Writes a record of this cache, unless that is a partition and their contents are omitted. */
        private void flushFor(long cacheId) throws IOException {
            if (Partition.isPartitionId(cacheId) && !withPartitions) {
                content.clear();
            } else {
                flush();
            }
        }

        @Override
        public void cache(CacheInfo info) throws IOException {
            begin(Tag.CACHE);
            content.writeLong(info.id());
            CoreValueCodec.writeDefinition(content, info.definition());
            flushFor(info.id());
        }

        @Override
        public void lock(long cacheId, Bytes key, long token, long deadlineMillis) throws IOException {
            begin(Tag.LOCK);
            content.writeLong(cacheId);
            content.writeBytes(key);
            content.writeLong(token);
            content.writeVarLong(deadlineMillis);
            flushFor(cacheId);
        }

        @Override
        public void entry(long cacheId, Bytes key, Entry entry) throws IOException {
            begin(Tag.ENTRY);
            content.writeLong(cacheId);
            content.writeBytes(key);
            content.writeLong(entry.version());
            content.writeVarLong(entry.expiresAtMillis() == Expiry.NEVER ? 0 : entry.expiresAtMillis());
            content.writeBytes(entry.value());
            flushFor(cacheId);
        }

        @Override
        public void guard(long cacheId, long floor) throws IOException {
            begin(Tag.GUARD);
            content.writeLong(cacheId);
            content.writeLong(floor);
            flushFor(cacheId);
        }

        @Override
        public void lastWrite(long cacheId, Bytes key, long stamp) throws IOException {
            begin(Tag.LAST_WRITE);
            content.writeLong(cacheId);
            content.writeBytes(key);
            content.writeLong(stamp);
            flushFor(cacheId);
        }

        @Override
        public void prefixFloor(long cacheId, Bytes prefix, long stamp) throws IOException {
            if (version >= FeatureLevel.PREFIX_LOCKS) {
                begin(Tag.PREFIX_FLOOR);
                content.writeLong(cacheId);
                content.writeBytes(prefix);
                content.writeLong(stamp);
                flush();
            }
        }

        @Override
        public void versionFloor(long cacheId, Bytes key, long rowVersion, long deadlineMillis) throws IOException {
            if (version >= FeatureLevel.VERSION_FLOORS) {
                begin(Tag.VERSION_FLOOR);
                content.writeLong(cacheId);
                content.writeBytes(key);
                content.writeLong(rowVersion);
                content.writeVarLong(deadlineMillis);
                flush();
            }
        }

        @Override
        public void softLock(LockId id, long deadlineMillis, long ttlMillis, List<Slot> slots, List<Long> caches)
                throws IOException {
            begin(Tag.SOFT_LOCK);
            CoreValueCodec.writeLockId(content, id);
            content.writeVarLong(deadlineMillis);
            content.writeVarLong(ttlMillis);
            CoreValueCodec.writeSlots(content, slots);
            CoreValueCodec.writeIds(content, caches);
            flush();
        }

        @Override
        public void lockedPrefixes(LockId id, List<Slot> prefixes) throws IOException {
            if (version >= FeatureLevel.PREFIX_LOCKS) {
                begin(Tag.LOCKED_PREFIXES);
                CoreValueCodec.writeLockId(content, id);
                CoreValueCodec.writeSlots(content, prefixes);
                flush();
            }
        }

        @Override
        public void contended(long cacheId, Bytes key) throws IOException {
            begin(Tag.CONTENDED);
            content.writeLong(cacheId);
            content.writeBytes(key);
            flush();
        }

        @Override
        public void endedLock(LockId id, long forgetAtMillis) throws IOException {
            begin(Tag.ENDED_LOCK);
            CoreValueCodec.writeLockId(content, id);
            content.writeVarLong(forgetAtMillis);
            flush();
        }

        void epochs(Epochs epochs) throws IOException {
            if (!epochs.all().isEmpty()) {
                begin(Tag.EPOCHS);
                epochs.writeTo(content);
                flush();
            }
        }

        void end() throws IOException {
            begin(Tag.END);
            flush();
        }

        private void begin(Tag tag) {
            EnumCodec.write(content, tag);
        }

        private void writeClient(ClientId client) {
            content.writeLong(client.high());
            content.writeLong(client.low());
        }

        private void flush() throws IOException {
            length.writeVarLong(content.length());
            out.write(length.array(), 0, length.length());
            out.write(content.array(), 0, content.length());
            written += (long) length.length() + content.length();
            length.clear();
            content.clear();
        }
    }

    private static final class Reader {
        private final InputStream in;
        private final long size;

        /** @param size the size of the file, or {@link Long#MAX_VALUE} if unknown */
        Reader(InputStream in, long size) {
            this.in = in;
            this.size = size;
        }

        Origin origin() throws IOException {
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
                throw new CorruptDataException("not a snapshot");
            }
            int version = in.read();
            if (version < FeatureLevel.INITIAL || version > VERSION) {
                throw new CorruptDataException("format version " + version + ", this release reads 1 to " + VERSION);
            }
            ByteReader header = record();
            return new Origin(header.readString(), header.readLong());
        }

        <X extends Exception> void visit(StateView.Visitor<X> visitor) throws IOException, X {
            while (readRecord(record(), visitor)) {
                // readRecord passes each record to the visitor
            }
        }

        /** Truncates and sanitizes an untrusted name for logging. */
        private static String sanitize(String name) {
            return name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("\\p{Cc}", "?");
        }

        /** Reads one record, and returns whether more follow. */
        private <X extends Exception> boolean readRecord(ByteReader record, StateView.Visitor<X> into) throws X {
            switch (EnumCodec.read(record, Tag.values(), "snapshot record")) {
                case SESSION -> into.session(readClient(record), record.readVarLong(), record.readVarLong());
                case OUTCOMES -> into.outcomes(readClient(record), record.readVarLong(), readOutcomes(record));
                case CACHE -> into.cache(new CacheInfo(record.readLong(), CoreValueCodec.readDefinition(record)));
                case LOCK -> into.lock(record.readLong(), record.readBytes(), record.readLong(), record.readVarLong());
                case ENTRY -> readEntry(record, into);
                case LEASE -> into.lease(record.readString(), record.readVarLong());
                case TRANSFER_PART ->
                    into.transferPart(
                            record.readLong(), (int) record.readVarLong(), record.readVarLong(), record.readBytes());
                case GUARD -> into.guard(record.readLong(), record.readLong());
                case LAST_WRITE -> into.lastWrite(record.readLong(), record.readBytes(), record.readLong());
                case SOFT_LOCK ->
                    into.softLock(
                            CoreValueCodec.readLockId(record),
                            record.readVarLong(),
                            record.readVarLong(),
                            CoreValueCodec.readSlots(record),
                            CoreValueCodec.readIds(record));
                case CONTENDED -> into.contended(record.readLong(), record.readBytes());
                case ENDED_LOCK -> into.endedLock(CoreValueCodec.readLockId(record), record.readVarLong());
                case LEVEL -> into.level(readLevel(record), record.readLong());
                case ABSENT_KEY -> into.absentKey((int) record.readVarLong(), record.readLong());
                case SHARD -> into.shard(ShardCodec.readIdentity(record));
                case PARTITION -> into.partition(record.readLong(), ShardCodec.readPartition(record));
                case STAGED -> into.staged(record.readLong(), ShardCodec.readChunk(record));
                case SHARD_RECOVERY -> into.shardRecovery(RecoveryCodec.readState(record));
                case WRITE_TIMES -> into.writeTimes(record.readLong(), record.readBytes());
                case PREFIX_FLOOR -> into.prefixFloor(record.readLong(), record.readBytes(), record.readLong());
                case LOCKED_PREFIXES ->
                    into.lockedPrefixes(CoreValueCodec.readLockId(record), CoreValueCodec.readSlots(record));
                case VERSION_FLOOR ->
                    into.versionFloor(record.readLong(), record.readBytes(), record.readLong(), record.readVarLong());
                case EPOCHS -> {
                    var _ = Epochs.readFrom(record); // not part of the state; see readEpochs
                }
                case END -> {
                    record.expectEnd();
                    return false;
                }
            }
            record.expectEnd();
            return true;
        }

        private static <X extends Exception> void readEntry(ByteReader record, StateView.Visitor<X> into) throws X {
            long cacheId = record.readLong();
            Bytes key = record.readBytes();
            long version = record.readLong();
            long deadline = record.readVarLong();
            into.entry(cacheId, key, Entry.of(record.readBytes(), version, deadline == 0 ? Expiry.NEVER : deadline));
        }

        private static int readLevel(ByteReader record) {
            int level = record.readByte();
            if (level <= FeatureLevel.INITIAL || level > FeatureLevel.LATEST) {
                throw new CorruptDataException(
                        "feature level " + level + ", this release supports 1 to " + FeatureLevel.LATEST);
            }
            return level;
        }

        private static ClientId readClient(ByteReader record) {
            return new ClientId(record.readLong(), record.readLong());
        }

        private static List<List<Outcome>> readOutcomes(ByteReader record) {
            int commands = record.readCount();
            List<List<Outcome>> all = new ArrayList<>(commands);
            for (int i = 0; i < commands; i++) {
                int keys = record.readCount();
                List<Outcome> ofCommand = new ArrayList<>(keys);
                for (int k = 0; k < keys; k++) {
                    ofCommand.add(OutcomeCodec.read(record));
                }
                all.add(ofCommand);
            }
            return all;
        }

        private ByteReader record() throws IOException {
            int length = 0;
            for (int shift = 0; ; shift += 7) {
                int next = in.read();
                if (next < 0 || shift > 28) {
                    throw new CorruptDataException("record length is truncated or malformed");
                }
                length |= (next & 0x7f) << shift;
                if (next < 0x80) {
                    break;
                }
            }
            if (length < 0 || length > size) {
                throw new CorruptDataException("invalid record length " + length + " in a file of " + size + " bytes");
            }
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new CorruptDataException("record is truncated");
            }
            return new ByteReader(ByteBuffer.wrap(bytes));
        }
    }
}
