package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/**
 * Simulates the loss of all that was not fsynced. It records each file and directory below a root as of its last fsync,
 * by inode, and writes what a power loss would leave. Needs POSIX; one instance at a time per JVM.
 */
public final class PowerLossFiles implements AutoCloseable {
    private record Inode(Object key, boolean isDirectory) {}

    private final Path root;
    private final Inode rootInode;
    private final Map<Inode, byte[]> contents = new HashMap<>();
    private final Map<Inode, Map<String, Inode>> listings = new HashMap<>();
    /** Keeps the inode numbers of deleted files from being reused. */
    private final Map<Inode, AsynchronousFileChannel> pinned = new HashMap<>();

    /** Starts recording this empty directory. */
    public PowerLossFiles(Path root) throws IOException {
        this.root = root;
        this.rootInode = inode(root);
        DurableFiles.observe(this::synced);
    }

    private Inode inode(Path path) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        Inode inode = new Inode(attributes.fileKey(), attributes.isDirectory());
        if (!pinned.containsKey(inode)) {
            pinned.put(inode, AsynchronousFileChannel.open(path));
        }
        return inode;
    }

    private synchronized void synced(Path path) {
        try {
            if (path.startsWith(root)) {
                Inode inode = inode(path);
                if (inode.isDirectory) {
                    listings.put(inode, list(path));
                } else {
                    contents.put(inode, Files.readAllBytes(path));
                }
            }
        } catch (NoSuchFileException deleted) {
            // nothing refers to it any more
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, Inode> list(Path directory) throws IOException {
        while (true) {
            Map<String, Inode> listing = new HashMap<>();
            try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
                for (Path child : children) {
                    String name = child.getFileName().toString();
                    Inode inode = inode(child);
                    listing.put(name, inode);
                    if (isSyncedByRatis(name)) {
                        contents.put(inode, Files.readAllBytes(child));
                    }
                }
                return listing;
            } catch (NoSuchFileException renamedMeanwhile) {
                if (!Files.isDirectory(directory)) {
                    throw renamedMeanwhile;
                }
            }
        }
    }

    /** Ratis fsyncs these before it renames them into place ({@code AtomicFileOutputStream}), unseen by this layer. */
    private static boolean isSyncedByRatis(String name) {
        return name.equals("raft-meta") || name.equals("raft-meta.conf") || name.endsWith(".md5");
    }

    /** Writes to a new directory what the root would hold after a power loss now, and returns that directory. */
    public synchronized Path survivors(Path target) throws IOException {
        write(rootInode, target);
        return target;
    }

    private void write(Inode inode, Path target) throws IOException {
        if (!inode.isDirectory) {
            Files.write(target, contents.getOrDefault(inode, new byte[0]));
            return;
        }
        Files.createDirectories(target);
        for (Map.Entry<String, Inode> child :
                listings.getOrDefault(inode, Map.of()).entrySet()) {
            write(child.getValue(), target.resolve(child.getKey()));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        DurableFiles.observe(null);
        for (AsynchronousFileChannel channel : pinned.values()) {
            channel.close();
        }
    }
}
