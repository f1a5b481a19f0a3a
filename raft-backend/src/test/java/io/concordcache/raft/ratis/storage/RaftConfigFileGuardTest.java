package io.concordcache.raft.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftConfigFileGuardTest {
    @TempDir
    private Path current;

    private Path file;
    private Path copy;

    @BeforeEach
    void name() {
        file = current.resolve("raft-meta.conf");
        copy = current.resolve("raft-meta.conf.kept");
    }

    private static LogEntryProto list(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("m" + index))))
                .build();
    }

    private void write(LogEntryProto members) throws IOException {
        Files.write(file, members.toByteArray());
    }

    private void damage() throws IOException {
        byte[] content = Files.readAllBytes(file);
        Files.write(file, java.util.Arrays.copyOf(content, content.length / 2));
    }

    private LogEntryProto read() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(file));
    }

    private RaftConfigFileGuard started(long index) throws IOException {
        write(list(index));
        RaftConfigFileGuard members = new RaftConfigFileGuard(current);
        members.started(-1);
        return members;
    }

    @Test
    void restoresACorruptFileFromTheCopy() throws IOException {
        started(7);
        damage();
        new RaftConfigFileGuard(current).restore(8);
        assertThat(read()).isEqualTo(list(7));
    }

    @Test
    void restoresAMissingFileFromTheCopy() throws IOException {
        started(7);
        Files.delete(file);
        new RaftConfigFileGuard(current).restore(0);
        assertThat(read()).isEqualTo(list(7));
    }

    @Test
    void aGoodFileStays() throws IOException {
        started(7);
        write(list(9));
        new RaftConfigFileGuard(current).restore(8);
        assertThat(read()).isEqualTo(list(9));
    }

    @Test
    void ignoresACopyWithAGapBeforeTheLog() throws IOException {
        started(7);
        damage();
        byte[] damaged = Files.readAllBytes(file);
        new RaftConfigFileGuard(current).restore(9);
        assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
    }

    @Test
    void ignoresACorruptCopy() throws IOException {
        started(7);
        damage();
        byte[] damaged = Files.readAllBytes(file);
        byte[] content = Files.readAllBytes(copy);
        for (int at = 0; at < content.length; at++) {
            byte[] flipped = content.clone();
            flipped[at] ^= 1;
            Files.write(copy, flipped);
            new RaftConfigFileGuard(current).restore(0);
            assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
        }
    }

    @Test
    void rewritesTheFileAfterAFailedWrite() throws IOException {
        RaftConfigFileGuard members = started(7);
        damage();
        members.changed(list(12));
        assertThat(read()).isEqualTo(list(12));
    }

    @Test
    void rewritesAnOutdatedFile() throws IOException {
        RaftConfigFileGuard members = started(7);
        members.changed(list(12));
        assertThat(read()).isEqualTo(list(12));
    }

    @Test
    void theCopyCoversThePurgeableLog() throws IOException {
        RaftConfigFileGuard members = started(7);
        assertThat(members.purgeableIndex(40)).isEqualTo(40);
        damage();
        new RaftConfigFileGuard(current).restore(41);
        assertThat(read()).isEqualTo(list(7));
    }

    @Test
    void nothingIsPurgeableWithoutACopy() throws IOException {
        RaftConfigFileGuard members = started(7);
        Path obstacle = Files.createDirectory(copy.resolveSibling("raft-meta.conf.kept.next"));
        assertThat(members.purgeableIndex(40)).isEqualTo(-1);
        Files.delete(obstacle);
        assertThat(members.purgeableIndex(41)).isEqualTo(41);
    }

    /** A snapshot's configuration is unknown until the leader reports it; until then the copy does not advance. */
    @Test
    void theCopyWaitsForTheConfigurationOfAnInstalledSnapshot() throws IOException {
        RaftConfigFileGuard members = started(7);
        members.replacing();
        members.replaced(8);
        assertThat(members.purgeableIndex(40)).isEqualTo(40);
        damage();
        byte[] damaged = Files.readAllBytes(file);
        new RaftConfigFileGuard(current).restore(41);
        assertThat(Files.readAllBytes(file)).isEqualTo(damaged);

        members.changed(list(30));
        assertThat(members.purgeableIndex(50)).isEqualTo(50);
        damage();
        new RaftConfigFileGuard(current).restore(51);
        assertThat(read()).isEqualTo(list(30));
    }

    @Test
    void aNewMemberHasNoConfiguration() throws IOException {
        RaftConfigFileGuard members = new RaftConfigFileGuard(current);
        members.started(-1);
        assertThat(copy).doesNotExist();
        members.changed(list(0));
        assertThat(read()).isEqualTo(list(0));
        assertThat(copy).exists();
    }

    /** Ratis closes the server if the index decreases. */
    @Test
    void theLogThatASnapshotReplacedStaysPurgeable() throws IOException {
        RaftConfigFileGuard members = started(7);
        Files.createDirectory(current.resolve("raft-meta.conf.kept.next")); // so the copy cannot be written
        members.replaced(200);
        members.changed(list(150));
        assertThat(members.purgeableIndex(200)).isEqualTo(200);
        assertThat(members.purgeableIndex(300)).isEqualTo(200);
    }

    @Test
    void theCopyCoversWhatASnapshotReplaced() throws IOException {
        RaftConfigFileGuard members = started(7);
        members.replaced(200);
        members.changed(list(150));
        assertThat(members.purgeableIndex(200)).isEqualTo(200);
        Files.delete(file);
        new RaftConfigFileGuard(current).restore(201);
        assertThat(read()).isEqualTo(list(150));
    }

    /** Happens when loading the snapshot takes longer than writing the configuration. */
    @Test
    void theConfigurationMayArriveBeforeTheSnapshotIsLoaded() throws IOException {
        RaftConfigFileGuard members = started(7);
        members.replacing();
        members.changed(list(150));
        members.replaced(200);
        assertThat(members.purgeableIndex(300)).isEqualTo(300);
        damage();
        new RaftConfigFileGuard(current).restore(301);
        assertThat(read()).isEqualTo(list(150));
    }

    @Test
    void theCopyCoversASnapshotOfTheLeaderAtOnce() throws IOException {
        RaftConfigFileGuard members = started(7);
        members.replacing();
        members.replaced(200);
        members.changed(list(150));
        damage();
        new RaftConfigFileGuard(current).restore(201);
        assertThat(read()).isEqualTo(list(150));
    }
}
