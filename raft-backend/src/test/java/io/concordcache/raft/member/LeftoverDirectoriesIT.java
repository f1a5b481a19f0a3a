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
import java.util.UUID;
import java.util.concurrent.TimeUnit;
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

    @Test
    void aDurableDirectoryWithASimilarNameStays() throws IOException {
        Path durable = PARENT.resolve("concord-memory-test-" + UUID.randomUUID());
        try {
            StoreDirectory.open(durable).close();

            startAStore();

            assertThat(durable.resolve(LOCK)).exists();
        } finally {
            Directories.delete(durable);
        }
    }

    @Test
    @Tag("system") // only root can change a directory's owner
    void aDirectoryOfAnotherUserStays() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.setOwner(
                directory,
                directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        Path lock = Files.writeString(directory.resolve(LOCK), "another user's");

        startAStore();

        assertThat(lock).hasContent("another user's");
    }

    /** The leftover may be what has filled the disk. */
    @Test
    void theRemovalWritesNothing() throws IOException {
        Path content = Files.writeString(Files.createTempFile(PARENT, "lock-content", null), "a killed process");
        try {
            Files.createLink(directory.resolve(LOCK), content);

            startAStore();

            // A store of another test may have begun the removal.
            await().atMost(30, TimeUnit.SECONDS).until(() -> Files.notExists(directory));
            assertThat(content).hasContent("a killed process");
        } finally {
            Files.delete(content);
        }
    }

    /** Without its lock file, a half-deleted directory would never count as a leftover again. */
    @Test
    void theLockFileIsDeletedLast() throws Exception {
        int files = 100;
        List<String> deleted = new ArrayList<>();
        try (WatchService watcher = directory.getFileSystem().newWatchService()) {
            directory.register(watcher, StandardWatchEventKinds.ENTRY_DELETE);
            for (int i = 0; i < files; i++) {
                Files.createFile(directory.resolve("log_" + i));
            }
            Files.createFile(directory.resolve(LOCK)); // last, or a store of another test could remove the rest early

            startAStore();

            while (deleted.size() <= files) {
                WatchKey key = watcher.poll(30, TimeUnit.SECONDS);
                assertThat(key).as("a deletion after %s", deleted).isNotNull();
                key.pollEvents().forEach(event -> deleted.add(String.valueOf(event.context())));
                if (!key.reset()) { // the directory is gone, and the key will not be queued again
                    key.pollEvents().forEach(event -> deleted.add(String.valueOf(event.context())));
                    break;
                }
            }
        }
        assertThat(deleted).hasSize(files + 1).endsWith(LOCK);
    }
}
