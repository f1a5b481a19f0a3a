package io.concordcache.raft.member.identity;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.membership.IncarnationChooser;
import io.concordcache.raft.membership.LogPosition;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.storage.Directories;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files of a member's incarnation (its Raft group and {@link IdentityFile}) and those of an earlier one in
 * {@code retired/}. Each operation consists of atomic renames, so the next start can continue after a crash. The caller
 * holds the directory's lock.
 *
 * <p>A user may keep files in {@code retired/} too. The data there counts as retired only if its identity records that.
 */
public final class IncarnationFiles {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationFiles.class);

    private final Path directory;
    private final Path group;
    private final Path identity;
    private final Path retired;
    private final Path retiredGroup;
    private final Path retiredIdentity;
    /** The name of a group while it is deleted. */
    private final Path deletedGroup;

    public IncarnationFiles(Path directory, String clusterName) {
        this.directory = directory;
        this.group = RatisMember.groupDirectory(directory, clusterName);
        this.identity = directory.resolve(ClusterSettings.MEMBER_FILE);
        this.retired = directory.resolve("retired");
        this.retiredGroup = RatisMember.groupDirectory(retired, clusterName);
        this.retiredIdentity = retired.resolve(ClusterSettings.MEMBER_FILE);
        this.deletedGroup = directory.resolve(group.getFileName() + ".deleted");
    }

    /** Returns the incarnation that a process starts as in this directory. */
    public Member resume(ClusterSettings cluster) throws IOException {
        if (Files.exists(retiredGroup) && !Files.exists(retiredIdentity) && !Files.exists(group)) {
            DurableFiles.move(retiredGroup, group); // a crash between the two renames of retire or restore
        }
        Member self = cluster.self();
        IdentityFile stored = IdentityFile.read(directory);
        String id = stored == null ? null : stored.memberId();
        if (stored != null && id != null && Member.nameOf(id).equals(self.name())) {
            Member member = new Member(id, self.host(), self.port());
            boolean isInitialMember = !stored.initialMembership().voters().isEmpty();
            IncarnationChooser.Stored facts = new IncarnationChooser.Stored(
                    member,
                    Files.exists(group)
                            || (stored.clusterId().isKnown() && !isInitialMember), // or was about to open one
                    StartupChecks.hasEntries(group)
                            || (!member.isLaterIncarnation() && StartupChecks.hasConfiguration(group)),
                    isInitialMember);
            if (IncarnationChooser.resumes(cluster, facts)) {
                return member;
            }
        } else if (id != null || Files.exists(group)) {
            return self; // another member's directory; startup rejects it with an explanation
        }
        return discardAndRestore(cluster, IncarnationChooser.forEmptyDirectory(cluster, new SecureRandom()::nextLong));
    }

    /** As {@link #discard}. Returns the retired incarnation if it is restored, otherwise {@code next}. */
    public Member discardAndRestore(ClusterSettings cluster, Member next) throws IOException {
        discard();
        if (restorable(cluster) == null) {
            return next;
        }
        LOG.warn("Restoring the data in {}: the member did not get a newer copy", retired);
        DurableFiles.move(retiredIdentity, identity);
        DurableFiles.move(retiredGroup, group);
        return resume(cluster);
    }

    /** Deletes an incarnation that has no log entries, or fewer than the retired one. */
    public void discard() throws IOException {
        deleteGroup(group);
        if (Files.deleteIfExists(identity)) {
            DurableFiles.syncDirectory(directory);
        }
    }

    /** Returns where the log of the retired data ends, or null if there is no data to restore. */
    public @Nullable LogPosition restorable(ClusterSettings cluster) {
        return IncarnationChooser.restoresRetired(cluster) ? retiredAt() : null;
    }

    private @Nullable LogPosition retiredAt() {
        return Files.exists(retiredGroup) ? recordedRetirement() : null;
    }

    private @Nullable LogPosition recordedRetirement() {
        IdentityFile stored = IdentityFile.read(retired);
        return stored == null ? null : stored.retiredAt();
    }

    /**
     * Sets aside the data, whose log ends at the given position. If there is retired data already, keeps the newer of
     * the two.
     */
    public void retire(LogPosition position) throws IOException {
        LogPosition earlier = retiredAt();
        IdentityFile own = IdentityFile.read(directory);
        if (own == null || !StartupChecks.hasEntries(group) || (earlier != null && position.isBefore(earlier))) {
            discard();
            return;
        }
        own.retiring(position);
        deleteRetired();
        if (Files.exists(retiredGroup) || Files.exists(retiredIdentity) || Files.isRegularFile(retired)) {
            throw new IOException(retired
                    + " is needed for this member's outdated data, but Concord did not create what is there; move it");
        }
        PrivateFiles.createDirectory(retired);
        DurableFiles.move(group, retiredGroup);
        DurableFiles.move(identity, retiredIdentity);
        DurableFiles.syncDirectory(directory);
    }

    /** Called once the member holds the current state of its cluster. */
    public void deleteRetired() throws IOException {
        Directories.delete(deletedGroup);
        if (recordedRetirement() == null) {
            return;
        }
        deleteGroup(retiredGroup); // first: a group without an identity would be restored
        Files.delete(retiredIdentity);
        DurableFiles.syncDirectory(retired);
        try {
            if (!Files.isSymbolicLink(retired)) {
                Files.delete(retired);
            }
        } catch (DirectoryNotEmptyException e) {
            LOG.debug("{} holds other files, and stays", retired);
        }
    }

    private void deleteGroup(Path tree) throws IOException {
        Directories.delete(deletedGroup);
        if (Files.exists(tree)) {
            DurableFiles.move(tree, deletedGroup);
            Directories.delete(deletedGroup);
        }
    }
}
