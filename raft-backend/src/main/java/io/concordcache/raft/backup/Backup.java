package io.concordcache.raft.backup;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.ratis.log.DurableFiles;
import io.concordcache.raft.ratis.log.PrivateFiles;
import io.concordcache.raft.store.CacheStore;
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
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * All caches of a store as of one moment, in one file: a {@link SnapshotCodec snapshot}, which has a version and a SHA-256,
 * compressed by gzip (RFC 1952). It names caches and keys, never files.
 */
public final class Backup {
    private static final int BUFFER = 1 << 16;
    private static final String REPLACE = "'concord restore --replace' (in Java, Backup.replace)";

    private Backup() {}

    /**
     * What a backup holds.
     *
     * @param cluster the name of the cluster that it was taken of
     * @param takenAtMillis by the replicated clock, in milliseconds since the epoch
     * @param entries by cache, in the order of the names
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
     * What was restored.
     *
     * @param expired entries whose time was over
     * @param leftOut caches that were not restored, because they hold copies of what is in a database
     * @param evicted those of the entries that bounded caches no longer held at the end, usually because they exceed {@code memory.max};
     *     an estimate if applications write meanwhile
     */
    public record Restored(int caches, long entries, long expired, List<String> leftOut, long evicted) {
        public Restored {
            leftOut = List.copyOf(leftOut);
        }

        /** A restore of which nothing was evicted. */
        public Restored(int caches, long entries, long expired, List<String> leftOut) {
            this(caches, entries, expired, leftOut, 0);
        }
    }

    /**
     * Writes a backup and reads it again to see that it is whole. The file appears only then, with mode 0600, and is
     * durable when this returns.
     *
     * @param progress told how many bytes were written so far, before compression
     * @throws BackupException if the file exists or cannot be written
     * @throws StoreException if the store cannot be read
     */
    public static Contents take(CacheStore store, Path file, LongConsumer progress) {
        if (Files.exists(file)) {
            throw new BackupException(file + " exists already; choose another name or remove it", null);
        }
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try {
            write(store, part, progress);
            Contents contents = check(part);
            move(part, file);
            return contents;
        } catch (IOException e) {
            throw new BackupException("the backup cannot be written to " + file + ": " + reason(e), e);
        } finally {
            deleteQuietly(part);
        }
    }

    private static void write(CacheStore store, Path part, LongConsumer progress) throws IOException {
        Files.deleteIfExists(part); // if it is a link, what it points at stays as it is
        try (FileChannel channel = FileChannel.open(
                part,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PrivateFiles.fileAttributes(part))) {
            OutputStream buffered = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER);
            GZIPOutputStream zipped = new GZIPOutputStream(buffered, BUFFER);
            store.copyTo(new Counting(zipped, progress));
            zipped.finish();
            buffered.flush();
        }
        DurableFiles.syncFile(part);
    }

    private static void move(Path part, Path file) throws IOException {
        try {
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            Files.move(part, file);
        }
        DurableFiles.syncParent(file);
    }

    private static void deleteQuietly(Path part) {
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            // it says by its name that it is not whole
        }
    }

    private static final class Counting extends FilterOutputStream {
        private final LongConsumer progress;
        private long count;

        Counting(OutputStream out, LongConsumer progress) {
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
     * Reads a backup through, without trusting anything in it.
     *
     * @throws BackupException if it is none, is damaged or cut off, or of another format version
     */
    public static Contents check(Path file) {
        return check(file, new ArrayList<>());
    }

    /** @param definitions receives the caches and their amendments */
    private static Contents check(Path file, List<CacheInfo> definitions) {
        Map<Long, String> names = new HashMap<>();
        Map<String, Long> entries = new HashMap<>();
        SnapshotCodec.Origin origin = read(file, new BackupVisitor() {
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
                    throw new CorruptDataException("an entry of no cache");
                }
                entries.merge(name, 1L, Long::sum);
            }
        });
        return new Contents(origin.cluster(), Stamp.millis(origin.lastStamp()), entries);
    }

    /**
     * Makes the caches of a backup and fills them. Entries keep the moment at which they expire, but not their versions;
     * what belongs to callers, as locks, is not restored. Others may use the store meanwhile, and see the caches fill.
     *
     * @param progress told how many entries were restored so far
     * @throws BackupException if the file is no whole backup, or one of its caches exists in the store: nothing was changed
     *     then; or if the store fails while it is filled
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
                    "nothing was restored from " + file + ": the cluster has a cache '" + existing.get(0) + "' already"
                            + (existing.size() == 1 ? "" : " (and " + (existing.size() - 1) + " more of the backup)")
                            + "; restore into a new cluster, or replace its caches with " + REPLACE,
                    null);
        }
        return fill(file, contents, new CacheRestorer(store, definitions, CacheRestorer.Existing.REFUSE, progress));
    }

    /**
     * As {@link #restore}, but replaces the caches of the backup that exist in the store, also while applications use them. Other
     * caches stay as they are.
     *
     * <p>A cache with the types and the kind of expiry that it has in the backup is cleared and gets the backup's bounds, so open
     * handles and listeners keep working. Any other is destroyed and created again. The replacement is not atomic: applications see
     * misses until a cache is filled, and a restored entry overwrites what they wrote to its key meanwhile.
     *
     * @param progress told how many entries were restored so far
     * @throws BackupException if the file is no whole backup: nothing was changed then; or if the store fails, or a key stays locked
     *     for a minute, while the caches are filled: call again
     */
    public static Restored replace(CacheStore store, Path file, LongConsumer progress) {
        List<CacheInfo> definitions = new ArrayList<>();
        Contents contents = check(file, definitions);
        return fill(file, contents, new CacheRestorer(store, definitions, CacheRestorer.Existing.REPLACE, progress));
    }

    private static Restored fill(Path file, Contents contents, CacheRestorer restorer) {
        try {
            var unused = read(file, restorer);
            restorer.flush();
            return restorer.restored();
        } catch (StoreException | CacheRestorer.ConflictException e) {
            throw new BackupException(
                    "only " + restorer.entries() + " of " + contents.totalEntries()
                            + " entries were restored from " + file + ": " + e.getMessage() + "; try again with "
                            + REPLACE,
                    e);
        }
    }

    private static SnapshotCodec.Origin read(Path file, BackupVisitor visitor) {
        try (InputStream in =
                new BufferedInputStream(new GZIPInputStream(Files.newInputStream(file), BUFFER), BUFFER)) {
            return SnapshotCodec.read(in, visitor);
        } catch (EOFException e) {
            throw new BackupException(file + " is cut off; it cannot be restored", e);
        } catch (ZipException e) {
            throw new BackupException(file + " is no backup, or damaged: " + e.getMessage(), e);
        } catch (CorruptDataException | IllegalArgumentException e) {
            throw new BackupException(file + " is no whole backup: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new BackupException("the backup " + file + " cannot be read: " + reason(e), e);
        }
    }

    private static String reason(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }
}
