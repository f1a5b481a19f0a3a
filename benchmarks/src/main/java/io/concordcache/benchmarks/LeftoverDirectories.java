package io.concordcache.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds and deletes directories that benchmark members leave behind. */
public final class LeftoverDirectories {
    private LeftoverDirectories() {}

    /**
     * Returns the temporary directories of a process's {@code memory} members, found through its open files on Linux.
     */
    static Set<Path> ofMemoryMembers(long process) {
        Set<Path> found = new HashSet<>();
        try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/" + process + "/fd"))) {
            for (Path descriptor : open) {
                Path parent = parentOfTarget(descriptor);
                if (parent != null && String.valueOf(parent.getFileName()).startsWith("concord-memory-")) {
                    found.add(parent);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // the process has exited, or this is not Linux; the next such member removes any leftovers
        }
        return found;
    }

    private static @Nullable Path parentOfTarget(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).getParent();
        } catch (IOException e) {
            return null; // closed concurrently
        }
    }

    /** Deletes a directory recursively. */
    public static void delete(Path root) {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
