package io.concordcache.raft.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Deletes member directories and mounts small tmpfs disks. Mounting needs root and {@code mount}. */
public final class Disks {
    private Disks() {}

    /** Mounts a tmpfs over a directory; {@code size} is in the syntax of {@code mount}. */
    public static void mount(Path directory, String size) {
        Commands.run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", directory.toString());
    }

    public static void unmount(Path directory) {
        Commands.run("umount", directory.toString());
    }

    /** Deletes a directory recursively, if it exists. */
    public static void delete(Path tree) throws IOException {
        if (!Files.exists(tree)) {
            return;
        }
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }

    /** Copies a directory recursively to a path that does not exist yet. */
    public static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each)));
            }
        }
    }
}
