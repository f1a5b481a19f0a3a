package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;

/** Provides a directory for a single node, and helpers for the files in member directories. */
abstract class FilesFixture {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final int ENTRIES = 120;

    @TempDir
    Path temporary;

    Path directory() {
        return temporary.resolve("data");
    }

    /** Takes a snapshot every so many entries. */
    static MemberSettings snapshotsEach(MemberSettings settings, long entries) {
        return RecordCopier.with(
                settings,
                Map.of(
                        "snapshots.entries",
                        entries,
                        "snapshots.bytes",
                        1L << 40,
                        "snapshots.interval",
                        Duration.ofDays(1)));
    }

    /** As {@link #snapshotsEach}, with durability {@code memory}. */
    static MemberSettings inMemory(MemberSettings settings, long snapshotEntries) {
        Map<String, Object> changes = new HashMap<>();
        changes.put("durability", Durability.MEMORY);
        changes.put("directory", null);
        return RecordCopier.with(snapshotsEach(settings, snapshotEntries), changes);
    }

    MemberSettings alone(long snapshotEntries) {
        return snapshotsEach(DurableSettings.of(Durability.DISK, directory()), snapshotEntries);
    }

    /** A member may be running there, so files that vanish meanwhile are skipped. */
    static List<Path> files(Path root, String start) {
        List<Path> found = new ArrayList<>();
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    return visitFile(directory, attributes);
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    String name = file.getFileName().toString();
                    if (name.startsWith(start) && !name.endsWith(".md5")) {
                        found.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    if (failure instanceof NoSuchFileException) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw failure;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Collections.sort(found);
        return found;
    }

    /** Appends empty entries meanwhile: a member that lags takes its first snapshot late, and then lacks the entries for a second. */
    static void awaitTwoSnapshots(MemberStore writer, Path directory) {
        await().atMost(PATIENCE).until(() -> {
            if (files(directory, "snapshot.").size() > 1) {
                return true;
            }
            writer.execute(new ControlCommand.Tick());
            return false;
        });
    }

    static Path only(Path root, String start) {
        List<Path> found = files(root, start);
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    /** Returns the content of all files except lock files. */
    static Map<Path, String> content(Path root) {
        Map<Path, String> content = new TreeMap<>();
        for (Path path : files(root, "")) {
            if (Files.isRegularFile(path) && !path.toString().endsWith(".lock")) {
                try {
                    content.put(path, Arrays.hashCode(Files.readAllBytes(path)) + " of " + Files.size(path));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        return content;
    }

    /** Creates a stopped single node whose log continues after its newest snapshot. */
    void stopped(MemberSettings settings) {
        try (MemberStore store = MemberStore.start(settings)) {
            TextCache.fill(store, ENTRIES);
            if (settings.snapshots().entries() < ENTRIES) {
                await().atMost(PATIENCE)
                        .until(() -> !files(directory(), "snapshot.").isEmpty());
            }
        }
    }

    /** Asserts that the start fails with a one-line message that has these details, and that no file changes. */
    static void refuses(MemberSettings settings, String... words) {
        Path directory = Objects.requireNonNull(settings.directory());
        Map<Path, String> before = content(directory);
        assertThatThrownBy(() -> MemberStore.start(settings))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(words)
                .hasMessageContaining(directory.toString())
                .message()
                .doesNotContain("\n");
        assertThat(content(directory)).isEqualTo(before);
    }
}
