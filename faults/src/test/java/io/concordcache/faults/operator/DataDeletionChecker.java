package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds a member that deleted its data before it had a newer copy. Each checkpoint stores a marker that is never removed, so every
 * newer copy contains it, and some file in the member's directory must contain it at all times. Knows no file format.
 */
final class DataDeletionChecker {
    /** A running member can move the marker from one file to another during a scan. */
    private static final int SCANS = 3;

    private final Map<Path, String> markers = new TreeMap<>();

    /** Expects the marker in this directory from now on; false if it is not there yet. */
    boolean expect(Path directory, String marker) {
        boolean isThere = contains(directory, marker);
        if (isThere) {
            markers.put(directory, marker);
        }
        return isThere;
    }

    /** Notes that the operator has deleted this directory. */
    void forget(Path directory) {
        markers.remove(directory);
    }

    Optional<Violation> judge() {
        return markers.entrySet().stream()
                .filter(each -> !contains(each.getKey(), each.getValue()))
                .findFirst()
                .map(each -> new Violation(
                        Invariant.DATA_KEPT,
                        "no file in " + each.getKey() + " contains " + each.getValue() + " any more"));
    }

    private static boolean contains(Path directory, String marker) {
        return IntStream.range(0, SCANS).anyMatch(unused -> scan(directory, marker));
    }

    private static boolean scan(Path directory, String marker) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(marker)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false; // deleted or renamed during the scan
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
