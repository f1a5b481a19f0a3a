package io.concordcache.raft.ratis.log;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * File operations that survive a power loss. An fsync of a file does not cover its name: after a file is created, renamed or
 * deleted, its directory needs an fsync too. All methods block, and none fails on an interrupted thread.
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Fsyncs the names in a directory. Does nothing on Windows, which cannot open directories. */
    public static void syncDirectory(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            // Unlike a FileChannel, this channel is not closed by an interrupt. Its force runs on the calling thread.
            try (var channel = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /** Creates or replaces a file atomically, by way of {@code <target>.tmp}: a crash leaves the old content or the new. */
    public static void replace(Path target, byte[] content) throws IOException {
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
            out.write(content);
            out.getFD().sync();
        }
        move(temporary, target);
    }

    /** Renames a file or directory atomically, and fsyncs the directory of the new name. The caller has fsynced the content. */
    public static void move(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        Path parent = target.toAbsolutePath().getParent();
        if (parent != null) {
            syncDirectory(parent);
        }
    }
}
