package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.MemberSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** New data is private to its owner, whatever the umask. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "checks POSIX permissions")
class PrivateFilesIT extends FilesFixture {
    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aNewDataDirectoryAndABackupArePrivate() throws IOException {
        Path backup = temporary.resolve("backup");
        try (MemberStore store = MemberStore.start(alone(50))) {
            var _ = Backup.take(store, backup, bytes -> {});
        }
        assertThat(mode(directory())).isEqualTo("rwx------");
        assertThat(mode(backup)).isEqualTo("rw-------");
    }

    @Test
    void theLogAndTheSnapshotsArePrivate() {
        stopped(alone(50));

        for (String kind : List.of("log_", "snapshot.")) {
            assertThat(files(directory(), kind))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(mode(file)).as("%s", file).isEqualTo("rw-------"));
        }
    }

    @Test
    void existingDirectoriesKeepTheirModes() throws IOException {
        MemberSettings settings = alone(50);
        Path group = RatisMember.groupDirectory(directory(), settings.clusterName());
        Files.setPosixFilePermissions(Files.createDirectory(directory()), PosixFilePermissions.fromString("rwxr-xr-x"));
        MemberStore.start(settings).close();
        assertThat(mode(directory())).isEqualTo("rwxr-xr-x");
        assertThat(mode(group)).as("new data in an existing directory").isEqualTo("rwx------");

        Files.setPosixFilePermissions(group, PosixFilePermissions.fromString("rwxr-x---"));
        MemberStore.start(settings).close();
        assertThat(mode(group)).isEqualTo("rwxr-x---");
    }
}
