package io.concordcache.raft.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates files and directories that only their owner may access. Without POSIX permissions they inherit their
 * parent's.
 */
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final String DIRECTORY_MODE = "rwx------";
    private static final String FILE_MODE = "rw-------";

    private PrivateFiles() {}

    /** Returns the attributes that create this file with mode 0600. */
    public static FileAttribute<?>[] fileAttributes(Path file) {
        return attributes(file, FILE_MODE);
    }

    /** Creates an empty file with mode 0600, unless it exists. */
    public static Path createIfMissing(Path file) throws IOException {
        try {
            return Files.createFile(file, fileAttributes(file));
        } catch (FileAlreadyExistsException e) {
            return file;
        }
    }

    private static FileAttribute<?>[] attributes(Path path, String mode) {
        return DurableFiles.isPosix(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /**
     * Creates a directory with mode 0700 and its missing parents with the default mode, and fsyncs their names. An existing
     * directory keeps its mode.
     *
     * @throws FileAlreadyExistsException if a file has its name
     */
    public static void createDirectory(Path directory) throws IOException {
        create(directory.toAbsolutePath(), attributes(directory, DIRECTORY_MODE));
    }

    private static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.getParent();
        if (parent != null && !Files.exists(parent)) {
            create(parent);
        }
        try {
            Files.createDirectory(directory, attributes);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
        DurableFiles.syncParent(directory);
    }

    /** Sets mode 0700 on a directory, or 0600 on a file, that a library has created, if its file system allows that. */
    public static void restrict(Path path) {
        try {
            Files.setPosixFilePermissions(
                    path, PosixFilePermissions.fromString(Files.isDirectory(path) ? DIRECTORY_MODE : FILE_MODE));
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("cannot restrict the permissions of {}", path, e);
        }
    }
}
