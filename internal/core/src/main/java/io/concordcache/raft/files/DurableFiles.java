package io.concordcache.raft.files;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * File operations that survive a power loss. An fsync of a file does not cover its name: after a file is created, renamed or
 * deleted, its directory needs an fsync too. All methods block, and none fails on an interrupted thread.
 *
 * <p>They fsync through an {@link AsynchronousFileChannel}, whose {@code force} runs on the calling thread and which an interrupt
 * does not close.
 */
public final class DurableFiles {
    private static volatile @Nullable Consumer<Path> observer;

    private DurableFiles() {}

    /**
     * For tests that simulate a power loss: reports each file and directory just before its fsync. Null removes the
     * observer.
     */
    public static void observe(@Nullable Consumer<Path> syncs) {
        observer = syncs;
    }

    public static void beforeSync(Path path) {
        Consumer<Path> syncs = observer;
        if (syncs != null) {
            syncs.accept(path);
        }
    }

    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Fsyncs the names in a directory. Does nothing where that is impossible: on Windows, in a directory that this user
     * may not read, and on file systems that return EINVAL, as some network file systems do.
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return;
        }
        beforeSync(directory);
        try (var channel = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            // Any other failure, EIO above all, must not be ignored.
            if (!(e instanceof AccessDeniedException) && !isEinval(e)) {
                throw e;
            }
        }
    }

    /** The JDK reports errno only as text, which glibc translates. On Linux, an fsync of /dev/null yields the current text. */
    private static boolean isEinval(IOException failure) {
        if ("Invalid argument".equals(failure.getMessage())) {
            return true;
        }
        try (var channel = AsynchronousFileChannel.open(Path.of("/dev/null"), StandardOpenOption.READ)) {
            channel.force(true);
            return false;
        } catch (IOException einval) {
            return String.valueOf(einval.getMessage()).equals(failure.getMessage());
        }
    }

    /** Fsyncs the directory that holds the name of this file or directory. */
    public static void syncParent(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    /** Fsyncs the content of a file. Not for a locked file: closing any descriptor of it releases the lock (POSIX). */
    public static void syncFile(Path file) throws IOException {
        beforeSync(file);
        // Windows needs write access to flush.
        try (var channel = AsynchronousFileChannel.open(
                file, isPosix(file) ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Fsyncs a directory and all files and directories below it. */
    public static void syncTree(Path directory) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
                    syncTree(child);
                } else if (Files.isRegularFile(child)) {
                    syncFile(child);
                }
            }
        }
        syncDirectory(directory);
    }

    /** Creates or replaces a file atomically, by way of {@code <target>.tmp}: a crash leaves the old content or the new. */
    public static void replace(Path target, byte[] content) throws IOException {
        replace(target, content, target.resolveSibling(target.getFileName() + ".tmp"));
    }

    /** As {@link #replace(Path, byte[])}, for a file whose {@code .tmp} sibling Ratis uses. */
    public static void replace(Path target, byte[] content, Path temporary) throws IOException {
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
            out.write(content);
        }
        syncFile(temporary);
        move(temporary, target);
    }

    /** Renames a file or directory atomically, and fsyncs the directory of the new name. The caller has fsynced the content. */
    public static void move(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        syncParent(target);
    }
}
