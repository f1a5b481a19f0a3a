package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of a Raft server in a temporary directory open, so that their content outlives a cleaner of temporary files.
 * When one is deleted the server is stopped, the files are restored from their descriptors, and the server starts again with its
 * vote, log and snapshot. Thread-safe.
 */
public final class RetainedFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedFiles.class);
    private static final int BUFFER_BYTES = 1 << 16;

    private final Map<Path, RandomAccessFile> files = new HashMap<>();
    /** Parents sort before their children. */
    private final Set<Path> directories = new TreeSet<>();

    private boolean enabled;
    private Set<Path> missingBefore = Set.of();
    private @Nullable Consumer<IOException> onLoss;

    private RetainedFiles(boolean enabled) {
        this.enabled = enabled;
    }

    /** Returns an instance that retains nothing, for a directory that an operator manages. */
    public static RetainedFiles none() {
        return new RetainedFiles(false);
    }

    /**
     * Returns an instance for a temporary directory. It retains nothing on Windows, where Ratis could not rename open
     * files.
     */
    public static RetainedFiles in(Path directory) {
        return new RetainedFiles(DurableFiles.isPosix(directory));
    }

    /**
     * Releases the files of the previous server. Call when a server starts.
     *
     * @param onLoss notified once if a file is deleted; must not block
     */
    public synchronized void reset(Consumer<IOException> onLoss) {
        releaseAll();
        this.onLoss = onLoss;
    }

    /** Retains the file that now has this name, and releases any earlier file of that name. */
    public synchronized void retain(Path file) throws IOException {
        if (enabled) {
            closeQuietly(files.put(file, new RandomAccessFile(file.toFile(), "r")));
        }
    }

    public synchronized void retainDirectory(Path directory) {
        if (enabled) {
            directories.add(directory);
        }
    }

    synchronized void moved(Path from, Path to) {
        RandomAccessFile file = files.remove(from);
        if (file != null) {
            closeQuietly(files.put(to, file));
        }
    }

    /** Releases a file that the server no longer needs. */
    public synchronized void release(Path file) {
        closeQuietly(files.remove(file));
    }

    /**
     * Reports a file that is missing in two consecutive calls. In a single call the server may just be replacing it.
     */
    public void check() {
        List<Path> expected;
        synchronized (this) {
            expected =
                    Stream.concat(directories.stream(), files.keySet().stream()).toList();
        }
        Set<Path> missing = expected.stream().filter(Files::notExists).collect(Collectors.toSet());
        Path lost;
        Consumer<IOException> listener;
        synchronized (this) {
            lost = missing.stream().filter(missingBefore::contains).findAny().orElse(null);
            missingBefore = missing;
            listener = onLoss;
            if (lost == null || listener == null) {
                return;
            }
            onLoss = null;
        }
        listener.accept(new NoSuchFileException(
                lost.toString(), null, "deleted, probably by a cleaner of temporary files; it will be restored"));
    }

    /** Recreates the missing files. Call only while no server runs. */
    public void restore() throws IOException {
        Map<Path, RandomAccessFile> retained;
        synchronized (this) {
            onLoss = null;
            for (Path directory : directories) {
                PrivateFiles.createDirectory(directory);
            }
            retained = Map.copyOf(files);
        }
        int restored = 0;
        for (Map.Entry<Path, RandomAccessFile> file : retained.entrySet()) {
            if (Files.notExists(file.getKey())) {
                copy(file.getValue(), file.getKey());
                restored++;
            }
        }
        if (restored > 0) {
            LOG.warn("restored {} deleted temporary files; exclude concord-memory-* from cleaners", restored);
        }
    }

    private static void copy(RandomAccessFile from, Path to) throws IOException {
        Path temporary = to.resolveSibling("restored.tmp");
        byte[] buffer = new byte[BUFFER_BYTES];
        from.seek(0);
        try (OutputStream out = Files.newOutputStream(PrivateFiles.createIfMissing(temporary))) {
            for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
                out.write(buffer, 0, read);
            }
        }
        Files.move(temporary, to, StandardCopyOption.ATOMIC_MOVE);
    }

    private void releaseAll() {
        files.values().forEach(RetainedFiles::closeQuietly);
        files.clear();
        directories.clear();
        missingBefore = Set.of();
    }

    private static void closeQuietly(@Nullable RandomAccessFile file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("a retained file did not close cleanly", e);
        }
    }

    /** Releases all files, and retains no more. */
    @Override
    public synchronized void close() {
        enabled = false;
        releaseAll();
    }
}
