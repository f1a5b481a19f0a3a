package io.concordcache.raft.cluster;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks test fixtures. */
public final class Archives {
    private Archives() {}

    /** Unpacks a ZIP resource of a test class. The archive must not have directory entries. */
    public static void unpack(Class<?> test, String resource, Path target) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(requireNonNull(test.getResourceAsStream(resource), resource))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                Files.createDirectories(requireNonNull(file.getParent()));
                Files.copy(zip, file);
            }
        }
    }
}
