package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member changes no file that it has not created. */
@Timeout(120)
class UsersFilesIT extends FilesFixture {
    private static final String CONTENT = "the user's";

    private MemberSettings server() {
        List<Member> members = LocalCluster.freeMembers(1);
        return MemberSettings.member(Durability.DISK, directory(), new ClusterSettings(members.get(0), members, false));
    }

    private List<Path> write(String... names) throws IOException {
        List<Path> written = new ArrayList<>();
        for (String name : names) {
            Path file = directory().resolve(name);
            Files.createDirectories(file.getParent());
            written.add(Files.writeString(file, CONTENT));
        }
        return written;
    }

    @Test
    void aServerKeepsTheFilesThatItFindsInItsDirectory() throws IOException {
        List<Path> found = write("retired/staff.csv", "deleted/mail.txt", "copy-of-notes.tmp", "copy-20270105.tmp");

        MemberStore.start(server()).close();

        assertThat(found).allSatisfy(file -> assertThat(file).hasContent(CONTENT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"watched-caches", "client-leases", "client-leases.tmp"})
    void aNewDirectoryWithAFileThatTheServerWouldOverwriteIsRefused(String name) throws IOException {
        write(name);
        MemberSettings settings = server();

        refuses(settings, name, "move it");
        refuses(settings, name, "move it"); // the first attempt has not made the directory Concord's
    }

    @Test
    void aBackupKeepsTheFilesBesideIt() throws IOException {
        List<Path> found = write("monday.gz.part", "monday.gz.merged.part");

        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            var _ = Backup.take(store, directory().resolve("monday.gz"), bytes -> {});
        }

        assertThat(found).allSatisfy(file -> assertThat(file).hasContent(CONTENT));
        assertThat(files(directory(), "")).hasSize(found.size() + 2); // and the directory and the backup
    }

    @Test
    void aBackupDoesNotReplaceAFileThatAppearsMeanwhile() throws IOException {
        Path file = temporary.resolve("monday.gz");
        try (MemberStore store = MemberStore.start(MemberSettings.memory())) {
            assertThatThrownBy(() -> Backup.take(store, file, bytes -> {
                        try {
                            Files.writeString(file, CONTENT);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }))
                    .hasMessageContaining("already exists");
        }

        assertThat(file).hasContent(CONTENT);
    }
}
