package io.concordcache.raft.member.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.membership.LogPosition;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncarnationFilesTest {
    private static final Member SELF = Member.parse("a=[::1]:1");
    private static final Member NEXT = SELF.nextIncarnation(1);
    private static final ClusterSettings CLUSTER = new ClusterSettings(SELF, List.of(SELF), false);

    @TempDir
    Path directory;

    private IncarnationFiles files;
    private Path group;

    @BeforeEach
    void open() {
        files = new IncarnationFiles(directory, "c");
        group = RatisMember.groupDirectory(directory, "c");
    }

    private Path store(Member member, String entries) throws IOException {
        var _ = IdentityFile.of(directory, member);
        return Files.writeString(
                Files.createDirectories(group.resolve("current")).resolve("log_0-1"), entries);
    }

    @Test
    void retiredDataIsRestoredIfTheNextIncarnationHasNone() throws IOException {
        Path log = store(SELF, "old");
        files.retire(new LogPosition(1, 5));
        assertThat(log).doesNotExist();
        var _ = IdentityFile.of(directory, NEXT);
        Files.createDirectories(group);
        files.retire(new LogPosition(1, 5)); // a second attempt must not replace the data by nothing

        assertThat(files.resume(CLUSTER)).isEqualTo(SELF);
        assertThat(log).hasContent("old");
    }

    @Test
    void retiredDataStaysWhileTheNextIncarnationCatchesUp() throws IOException {
        store(SELF, "old");
        files.retire(new LogPosition(1, 5));
        Path log = store(NEXT, "new");

        assertThat(files.resume(CLUSTER)).isEqualTo(NEXT);
        assertThat(directory.resolve("retired").resolve(directory.relativize(log)))
                .hasContent("old");

        files.deleteRetired();
        assertThat(directory.resolve("retired")).doesNotExist();
        assertThat(log).hasContent("new");
    }

    @Test
    void aPartialCopyDoesNotReplaceTheRetiredOne() throws IOException {
        Path log = store(SELF, "complete");
        files.retire(new LogPosition(1, 5));
        store(NEXT, "partial");
        files.retire(new LogPosition(1, 4));

        assertThat(files.resume(CLUSTER)).isEqualTo(SELF);
        assertThat(log).hasContent("complete");
    }

    @Test
    void aNewerCopyReplacesTheRetiredOne() throws IOException {
        Path log = store(SELF, "stale");
        files.retire(new LogPosition(1, 5));
        store(NEXT, "newer");
        files.retire(new LogPosition(2, 3));

        assertThat(files.restorable(CLUSTER)).isEqualTo(new LogPosition(2, 3));
        assertThat(files.resume(CLUSTER)).isEqualTo(NEXT);
        assertThat(log).hasContent("newer");
    }

    @Test
    void aRecoveryThatReachedTheLogBeforeACrashIsCountedOnce() throws IOException {
        IdentityFile.of(directory, SELF).recovering(4);

        IdentityFile.read(directory).settleRecovery(9);
        IdentityFile.read(directory).settleRecovery(12);

        assertThat(IdentityFile.read(directory).clusterId().epoch()).isEqualTo(1);
    }

    @Test
    void aRecoveryThatDidNotReachTheLogIsNotCounted() throws IOException {
        IdentityFile.of(directory, SELF).recovering(4);

        IdentityFile.read(directory).settleRecovery(4);
        IdentityFile.read(directory).settleRecovery(12);

        assertThat(IdentityFile.read(directory).clusterId().epoch()).isZero();
    }

    @Test
    void aCrashBetweenTheTwoRenamesLosesNothing() throws IOException {
        Path log = store(SELF, "old");
        Files.move(group, Files.createDirectory(directory.resolve("retired")).resolve(group.getFileName()));

        assertThat(files.resume(CLUSTER)).isEqualTo(SELF);
        assertThat(log).hasContent("old");
    }

    @Test
    void aFirstStartThatWasKilledBeforeItsFirstEntryKeepsItsConfiguration() throws IOException {
        Membership initial = new Membership(List.of(NEXT), List.of(Member.parse("h:2")));
        IdentityFile.of(directory, NEXT)
                .bootstrapped(new Decision.Bootstrap(NEXT, initial, new ClusterId(-5, 0), Map.of()));
        Files.createDirectories(group);

        assertThat(files.resume(CLUSTER)).isEqualTo(NEXT);
        assertThat(IdentityFile.read(directory).initialMembership()).isEqualTo(initial);
        assertThat(IdentityFile.read(directory).clusterId()).isEqualTo(new ClusterId(-5, 0));
    }

    /** Release 0.2.0 did not record the configuration. */
    @Test
    void aGroupWithoutEntriesOrConfigurationIsDiscarded() throws IOException {
        var _ = IdentityFile.of(directory, SELF);
        Files.createDirectories(group);

        assertThat(files.resume(CLUSTER)).isEqualTo(SELF);
        assertThat(group).doesNotExist();
        assertThat(IdentityFile.read(directory)).isNull();
    }

    @Test
    void otherFilesBesideTheRetiredDataStay() throws IOException {
        Path other = Files.writeString(
                Files.createDirectory(directory.resolve("retired")).resolve("staff.csv"), "the user's");
        store(SELF, "old");

        files.retire(new LogPosition(1, 5));
        files.deleteRetired();

        try (Stream<Path> left = Files.walk(directory)) {
            assertThat(left).containsExactlyInAnyOrder(directory, other.getParent(), other);
        }
    }

    @Test
    void dataThatAnOperatorMovedToRetiredIsNeitherDeletedNorReplaced() throws IOException {
        Path log = store(SELF, "the operator's");
        Path retired = Files.createDirectory(directory.resolve("retired"));
        Files.move(group, retired.resolve(group.getFileName()));
        Files.move(directory.resolve(ClusterSettings.MEMBER_FILE), retired.resolve(ClusterSettings.MEMBER_FILE));

        var _ = files.resume(CLUSTER);
        files.deleteRetired();
        store(NEXT, "new");

        assertThat(retired.resolve(directory.relativize(log))).hasContent("the operator's");
        assertThatThrownBy(() -> files.retire(new LogPosition(1, 5))).hasMessageContaining("move it");
        assertThat(retired.resolve(directory.relativize(log))).hasContent("the operator's");
    }

    @Test
    void aCrashWhileTheRetiredDataIsDeletedRestoresNothing() throws IOException {
        store(SELF, "old");
        files.retire(new LogPosition(1, 5));
        Path retired = directory.resolve("retired");
        Files.move(retired.resolve(group.getFileName()), directory.resolve(group.getFileName() + ".deleted"));

        assertThat(files.restorable(CLUSTER)).isNull();
        var _ = files.resume(CLUSTER);
        files.deleteRetired();

        assertThat(directory).isEmptyDirectory();
    }
}
