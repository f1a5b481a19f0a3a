package io.concordcache.raft.backup;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * Takes, checks and restores backups. A backup is a point-in-time copy of all caches of a store in one file: a
 * {@link SnapshotCodec snapshot} with a format version and a SHA-256 checksum, compressed with gzip (RFC 1952). It
 * contains cache names and keys, never file paths. Partitioned caches are read afterwards, so they are consistent per key only.
 *
 * <p>All methods block. No argument may be null.
 */
public final class Backup {
    private static final int BUFFER = 1 << 16;
    private static final String REPLACE = "'concord restore --replace' (in Java, Backup.replace)";

    private Backup() {}

    /**
     * Summary of a backup file.
     *
     * @param cluster the name of the source cluster
     * @param takenAtMillis the replicated clock at the time of the backup, in milliseconds since the epoch
     * @param entries the number of entries per cache, sorted by cache name
     */
    public record Contents(String cluster, long takenAtMillis, Map<String, Long> entries) {
        public Contents {
            entries = new TreeMap<>(entries);
        }

        public long totalEntries() {
            return entries.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /**
     * The result of a restore.
     *
     * @param expired the number of entries that were skipped because they had expired
     * @param leftOut the caches that were skipped because they are Hibernate regions, whose data may be stale, or
     *     hold HTTP sessions that are newer than the backup
     * @param evicted the number of restored entries that bounded caches no longer held at the end, usually because they
     *     exceed {@code memory.max}; an estimate if applications write concurrently
     */
    public record Restored(int caches, long entries, long expired, List<String> leftOut, long evicted) {
        public Restored {
            leftOut = List.copyOf(leftOut);
        }
    }

    /**
     * Writes a backup and verifies it by reading it back. The file appears only after that, with mode 0600, and is
     * durable when this method returns.
     *
     * @param progress receives the number of bytes written so far, before compression
     * @throws BackupException if the file exists or cannot be written, or a partitioned cache cannot be read
     * @throws StoreException if the store cannot be read
     */
    public static Contents take(CacheStore store, Path file, LongConsumer progress) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw alreadyExists(file);
        }
        String unique = "concord-backup-" + UUID.randomUUID();
        Path part = file.resolveSibling(unique + ".part");
        Path merged = file.resolveSibling(unique + ".merged.part");
        try {
            write(part, progress, store::copyTo);
            Summary summary = new Summary();
            SnapshotCodec.Origin origin = read(part, summary);
            if (!summary.isOneShard) {
                move(part, file);
                return summary.contents(origin);
            }
            write(merged, progress, out -> merge(store, part, origin, out));
            Contents contents = check(merged);
            move(merged, file);
            return contents;
        } catch (IOException e) {
            throw new BackupException("the backup cannot be written to " + file + ": " + reason(e), e);
        } finally {
            deleteQuietly(part);
            deleteQuietly(merged);
        }
    }

    private static BackupException alreadyExists(Path file) {
        return new BackupException(file + " already exists; choose another name or remove it", null);
    }

    private static void merge(CacheStore store, Path home, SnapshotCodec.Origin origin, OutputStream out)
            throws IOException {
        // The codec writes record by record, which would call the compressor twice for each.
        OutputStream buffered = new BufferedOutputStream(out, BUFFER);
        try {
            SnapshotCodec.writeBackup(origin, visitor -> read(home, new PartitionMerger(store, visitor)), buffered);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        buffered.flush();
    }

    private interface SnapshotWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    private static void write(Path part, LongConsumer progress, SnapshotWriter snapshot) throws IOException {
        try (FileChannel channel = FileChannel.open(
                part,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PrivateFiles.fileAttributes(part))) {
            OutputStream buffered = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER);
            GZIPOutputStream zipped = new GZIPOutputStream(buffered, BUFFER);
            snapshot.writeTo(new ProgressOutputStream(zipped, progress));
            zipped.finish();
            buffered.flush();
        }
        DurableFiles.syncFile(part);
    }

    private static void move(Path part, Path file) throws IOException {
        try {
            Files.move(part, file); // a rename too, but ATOMIC_MOVE would replace an existing file
        } catch (FileAlreadyExistsException e) {
            throw alreadyExists(file);
        }
        DurableFiles.syncParent(file);
    }

    private static void deleteQuietly(Path part) {
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            // harmless: the .part suffix marks the file as incomplete
        }
    }

    private static final class ProgressOutputStream extends FilterOutputStream {
        private final LongConsumer progress;
        private long count;

        ProgressOutputStream(OutputStream out, LongConsumer progress) {
            super(out);
            this.progress = progress;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count += length;
            progress.accept(count);
        }
    }

    /**
     * Verifies a backup by reading all of it as untrusted input.
     *
     * @throws BackupException if the file is not a backup, is corrupt or truncated, or has an unsupported format
     *     version
     */
    public static Contents check(Path file) {
        return check(file, new ArrayList<>());
    }

    /** @param definitions receives the caches and their amendments */
    private static Contents check(Path file, List<CacheInfo> definitions) {
        Summary summary = new Summary();
        SnapshotCodec.Origin origin = read(file, summary);
        if (summary.isOneShard) {
            throw new BackupException(
                    file
                            + " is not a valid backup: it is a snapshot of one shard, and lacks the entries of partitioned caches",
                    null);
        }
        definitions.addAll(summary.definitions);
        return summary.contents(origin);
    }

    /** Collects the caches of a snapshot and counts their entries. */
    private static final class Summary extends BackupVisitor {
        private final List<CacheInfo> definitions = new ArrayList<>();
        private final Map<Long, String> names = new HashMap<>();
        private final Map<String, Long> entries = new HashMap<>();
        private boolean isOneShard;

        Contents contents(SnapshotCodec.Origin origin) {
            return new Contents(origin.cluster(), Stamp.millis(origin.lastStamp()), entries);
        }

        @Override
        public void shard(ShardIdentity identity) {
            isOneShard |= identity.isDataShard();
        }

        @Override
        public void partition(long partitionId, Partition partition) {
            isOneShard = true;
        }

        @Override
        public void cache(CacheInfo info) {
            definitions.add(info);
            if (Amendment.of(info.definition()) != null) {
                return;
            }
            names.put(info.id(), info.definition().name());
            entries.put(info.definition().name(), 0L);
        }

        @Override
        public void entry(long cacheId, Bytes key, Entry entry) {
            String name = names.get(cacheId);
            if (name == null) {
                throw new CorruptDataException("entry belongs to an unknown cache");
            }
            entries.merge(name, 1L, Long::sum);
        }
    }

    /**
     * Creates the caches of a backup and writes their entries. Entries keep their expiry time but get new versions;
     * client state, such as locks, is not restored. Annotated methods do not use the restored entries, which may have been evicted since.
     * Applications may use the store concurrently and see partly restored caches.
     *
     * @param progress receives the number of entries restored so far
     * @throws BackupException if the file is not a valid backup or one of its caches exists in the store, in which case
     *     nothing was changed; or if the store fails during the restore
     */
    public static Restored restore(CacheStore store, Path file, LongConsumer progress) {
        List<CacheInfo> definitions = new ArrayList<>();
        Contents contents = check(file, definitions);
        List<String> existing = store.caches().stream()
                .map(info -> info.definition().name())
                .filter(contents.entries::containsKey)
                .filter(name -> !CacheRestorer.isLeftOut(name))
                .sorted()
                .toList();
        if (!existing.isEmpty()) {
            throw new BackupException(
                    "nothing was restored from " + file + ": the cluster already has a cache '" + existing.get(0) + "'"
                            + (existing.size() == 1 ? "" : " (and " + (existing.size() - 1) + " more from the backup)")
                            + "; restore into a new cluster, or discard the entries of those caches with " + REPLACE,
                    null);
        }
        return fill(
                file,
                contents,
                new CacheRestorer(store, definitions, contents.takenAtMillis, CacheRestorer.Existing.REFUSE, progress));
    }

    /**
     * Like {@link #restore}, but replaces existing caches of the same name, even while applications use them. Other
     * caches are not affected, nor is a cache of HTTP sessions that has existed since the backup was taken.
     *
     * <p>A cache with the same types and kind of expiry as in the backup is cleared and gets the backup's bounds, so
     * open handles and listeners keep working. Any other is destroyed and recreated. The replacement is not atomic:
     * applications see misses until a cache is filled. An entry that they store meanwhile is kept.
     *
     * @param progress receives the number of entries restored so far
     * @throws BackupException if the file is not a valid backup, in which case nothing was changed; or if the store
     *     fails or a key stays locked for a minute during the restore, in which case the call can be retried
     */
    public static Restored replace(CacheStore store, Path file, LongConsumer progress) {
        List<CacheInfo> definitions = new ArrayList<>();
        Contents contents = check(file, definitions);
        return fill(
                file,
                contents,
                new CacheRestorer(
                        store, definitions, contents.takenAtMillis, CacheRestorer.Existing.REPLACE, progress));
    }

    private static Restored fill(Path file, Contents contents, CacheRestorer restorer) {
        try {
            var _ = read(file, restorer);
            restorer.completeCache();
            return new Restored(
                    restorer.caches(), restorer.entries(), restorer.expired(), restorer.leftOut(), restorer.evicted());
        } catch (StoreException | CacheRestorer.ConflictException e) {
            if (e instanceof CacheRestorer.ConflictException || e instanceof RequestRejectedException) {
                try {
                    restorer.seal();
                } catch (StoreException notSealed) {
                    e.addSuppressed(notSealed);
                }
            }
            throw new BackupException(
                    "only " + restorer.entries() + " of " + contents.totalEntries()
                            + " entries were restored from " + file + ": " + e.getMessage() + "; retry with "
                            + REPLACE,
                    e);
        }
    }

    private static SnapshotCodec.Origin read(Path file, BackupVisitor visitor) {
        try (InputStream in =
                new BufferedInputStream(new GZIPInputStream(Files.newInputStream(file), BUFFER), BUFFER)) {
            return SnapshotCodec.read(in, visitor);
        } catch (EOFException e) {
            throw new BackupException(file + " is truncated and cannot be restored", e);
        } catch (ZipException e) {
            throw new BackupException(file + " is corrupt or not a backup: " + e.getMessage(), e);
        } catch (CorruptDataException | IllegalArgumentException e) {
            throw new BackupException(file + " is not a valid backup: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new BackupException("the backup " + file + " cannot be read: " + reason(e), e);
        }
    }

    private static String reason(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }
}
