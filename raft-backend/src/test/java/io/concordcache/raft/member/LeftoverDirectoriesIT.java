package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.ratis.storage.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A starting store removes the temporary directories that its user's killed processes left, and nothing else. */
@EnabledOnOs(OS.LINUX)
class LeftoverDirectoriesIT {
    private static final String LOCK = "concord.lock";
    private static final Path PARENT = Path.of(System.getProperty("java.io.tmpdir"));

    private Path directory;

    @BeforeEach
    void createDirectory() throws IOException {
        directory = Files.createTempDirectory(PARENT, "concord-memory-");
    }

    @AfterEach
    void deleteDirectory() throws IOException {
        Directories.delete(directory);
    }

    private static void startAStore() {
        StoreDirectory.temporary(true, 0).close();
    }

    private Path markAsTemporary() throws IOException {
        return Files.createFile(directory.resolve(directory.getFileName() + ".temporary"));
    }

    @Test
    void aDurableDirectoryWithTheNameOfATemporaryOneStays() throws IOException {
        StoreDirectory.open(directory).close();

        startAStore();

        assertThat(directory.resolve(LOCK)).exists();
    }

    @Test
    void aLeftoverThatADurableStoreHasTakenOverStays() throws IOException {
        Path marker = markAsTemporary();
        StoreDirectory.open(directory).close();

        startAStore();

        assertThat(marker).doesNotExist();
        assertThat(directory.resolve(LOCK)).exists();
    }

    @Test
    void aCopyOfATemporaryDirectoryStays() throws IOException {
        try (StoreDirectory original = StoreDirectory.temporary(true, 0);
                Stream<Path> files = Files.list(original.path())) {
            for (Path file : files.toList()) {
                Files.createFile(directory.resolve(file.getFileName()));
            }
        }

        startAStore();

        assertThat(directory.resolve(LOCK)).exists();
    }

    @Test
    @Tag("system") // only root can change a directory's owner
    void aDirectoryOfAnotherUserStays() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.setOwner(
                directory,
                directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        markAsTemporary();
        Path lock = Files.writeString(directory.resolve(LOCK), "another user's");

        startAStore();

        assertThat(lock).hasContent("another user's");
    }

    /** The leftover may be what has filled the disk. */
    @Test
    void theRemovalWritesNothing() throws IOException {
        Path content = Files.writeString(Files.createTempFile(PARENT, "lock-content", null), "a killed process");
        try {
            markAsTemporary();
            Files.createLink(directory.resolve(LOCK), content);

            startAStore();

            // A store of another test may have begun the removal.
            await().atMost(30, TimeUnit.SECONDS).until(() -> Files.notExists(directory));
            assertThat(content).hasContent("a killed process");
        } finally {
            Files.delete(content);
        }
    }

    /** Without its marker and its lock file, a half-deleted directory would never count as a leftover again. */
    @Test
    void theMarkerAndTheLockFileAreDeletedLast() throws Exception {
        int files = 100;
        String marker = markAsTemporary().getFileName().toString();
        List<String> deleted = new ArrayList<>();
        try (WatchService watcher = directory.getFileSystem().newWatchService()) {
            directory.register(watcher, StandardWatchEventKinds.ENTRY_DELETE);
            for (int i = 0; i < files; i++) {
                Files.createFile(directory.resolve("log_" + i));
            }
            Files.createFile(directory.resolve(LOCK)); // last, or a store of another test could remove the rest early

            startAStore();

            while (deleted.size() < files + 2) {
                WatchKey key = watcher.poll(30, TimeUnit.SECONDS);
                assertThat(key).as("a deletion after %s", deleted).isNotNull();
                key.pollEvents().forEach(event -> deleted.add(String.valueOf(event.context())));
                if (!key.reset()) { // the directory is gone, and the key will not be queued again
                    key.pollEvents().forEach(event -> deleted.add(String.valueOf(event.context())));
                    break;
                }
            }
        }
        assertThat(deleted).hasSize(files + 2).endsWith(marker, LOCK);
    }
}
