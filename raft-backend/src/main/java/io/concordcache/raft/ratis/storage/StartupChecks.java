package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.log.LogFiles;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.wire.CorruptDataException;
import java.io.IOException;
import java.io.Reader;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.CharacterCodingException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a start, with a clear reason, if Ratis would exit the JVM or silently start with different data. */
public final class StartupChecks {
    private static final Logger LOG = LoggerFactory.getLogger(StartupChecks.class);
    public static final long MIN_FREE_BYTES = 32 << 20;

    /** The settings do not show whether other members exist, nor whether they have the data. */
    public static final String CORRUPT_MEMBER_ADVICE =
            "If the other members have a leader (see concord status), move the directory away and start this member"
                    + " again: it copies their data. Only if no member has the data, move it away, start empty and restore a backup";

    private StartupChecks() {}

    public static void check(MemberSettings settings, Path directory, RaftGroupId groupId) {
        refuseOtherCluster(settings, directory, groupId);
        refuseFullDisk(directory); // first, because the next check writes repairs
        refuseCorruption(settings, directory, groupId);
        InetSocketAddress listen = settings.address();
        if (listen != null) {
            probe(listen, settings.security());
        }
    }

    /** Whether the directory holds the data of this group. */
    public static boolean hasGroup(Path directory, RaftGroupId groupId) {
        return Files.isDirectory(directory.resolve(groupId.getUuid().toString()));
    }

    /** Whether the group has log entries or a snapshot. A member that is waiting to be added has neither. */
    public static boolean hasEntries(Path group) throws IOException {
        return !hasNoFiles(group.resolve(RaftStorageDirectory.CURRENT_DIR_NAME), "log_*")
                || !hasNoFiles(group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME), "snapshot.*");
    }

    /** Whether the member has stored a configuration, which it does once its log has one. */
    public static boolean hasConfiguration(Path group) {
        return Files.exists(group.resolve(RaftStorageDirectory.CURRENT_DIR_NAME).resolve(RaftConfigFileGuard.NAME));
    }

    /** Whether a server can start there. A deleted directory is judged by its parent, because a temporary one is restored. */
    public static boolean hasFreeSpace(Path directory) throws IOException {
        Path parent = directory.getParent();
        return Files.getFileStore(parent == null || Files.exists(directory) ? directory : parent)
                        .getUsableSpace()
                >= MIN_FREE_BYTES;
    }

    /** Ratis would open every group that it finds in the directory. */
    private static void refuseOtherCluster(MemberSettings settings, Path directory, RaftGroupId groupId) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (Path path : found) {
                String name = String.valueOf(path.getFileName());
                if (isUuid(name) && !name.equals(groupId.getUuid().toString())) {
                    throw new StartException("the directory " + directory + " holds the data of a cluster other than '"
                            + settings.clusterName() + "'; use that cluster's name, or another directory");
                }
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    private static boolean isUuid(String name) {
        try {
            return UUID.fromString(name).toString().equals(name);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Tests the address first, because a failed bind inside Ratis would exit the JVM. */
    private static void probe(InetSocketAddress listen, SecuritySettings security) {
        try (ServerSocket socket = new ServerSocket()) {
            InetAddress address = InetAddress.getByName(listen.getHostString());
            if (security.tls() == null && !security.plaintextAllowed() && !address.isLoopbackAddress()) {
                throw new StartException("TLS is off, so anyone who can reach " + listen.getHostString() + ":"
                        + listen.getPort() + " could read and write all entries. Set tls.enabled, with tls.certificate,"
                        + " tls.key and tls.trust; or listen on a loopback address; or, on a trusted network,"
                        + " set plaintext: allowed");
            }
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address, listen.getPort()));
        } catch (IOException e) {
            throw cannotListen(listen, e);
        }
    }

    private static StartException cannotListen(InetSocketAddress listen, Throwable cause) {
        return new StartException(
                "cannot listen on " + listen.getHostString() + ":" + listen.getPort() + ": " + cause.getMessage()
                        + "; stop the process that uses the port, or choose a free address with the setting 'listen'",
                cause);
    }

    /** Explains a failed start. Only corruption is a reason to give up the directory. */
    public static StartException startException(MemberSettings settings, Path directory, Throwable failure) {
        String failed = "the store in " + directory + " cannot be started: ";
        InetSocketAddress listen = settings.address();
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StartException known) {
                return known;
            }
            if (cause instanceof BindException && listen != null) {
                return cannotListen(listen, cause);
            }
            if (cause instanceof CorruptDataException) {
                return new StartException(
                        failed + cause.getMessage() + "; nothing was changed. " + corruptionAdvice(settings.cluster()),
                        failure);
            }
            root = cause;
        }
        return new StartException(
                failed + root.getClass().getSimpleName() + ": " + root.getMessage()
                        + ". Keep the directory, fix the cause and start again",
                failure);
    }

    private static String corruptionAdvice(@Nullable ClusterSettings cluster) {
        return cluster == null
                ? "Move the directory away to start empty, and then restore a backup"
                : CORRUPT_MEMBER_ADVICE;
    }

    /** Refuses corruption that Ratis would miss or misinterpret. */
    private static void refuseCorruption(MemberSettings settings, Path directory, RaftGroupId groupId) {
        Path group = directory.resolve(groupId.getUuid().toString());
        Path current = group.resolve(RaftStorageDirectory.CURRENT_DIR_NAME);
        if (!Files.isDirectory(group)) {
            return;
        }
        Path snapshots = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        Path vote = current.resolve(VoteFileGuard.NAME);
        Path members = current.resolve(RaftConfigFileGuard.NAME);
        try {
            GroupDirectory.undoInterruptedInstall(group);
            boolean hasLog = !hasNoFiles(current, "log_*");
            boolean hasSnapshot = !hasNoFiles(snapshots, "snapshot.*");
            SnapshotFile.repairChecksums(snapshots, settings.clusterName());
            SnapshotFile newest = SnapshotFile.toLoad(snapshots);
            if (!Files.exists(vote) && (hasLog || hasSnapshot || Files.exists(members))) {
                throw new CorruptDataException(
                        "the vote file " + vote + " is missing; without it this member could vote twice in one term");
            }
            if (newest != null && (!hasLog || LogFiles.first(current, newest.index()) > newest.index() + 1)) {
                refuseSkippedSnapshot(snapshots, newest); // before the log is dropped as unsynced
            }
            if (Files.exists(vote)) {
                refuseUnreadableVote(vote);
                new RaftConfigFileGuard(current).restore(LogFiles.first(current, newest == null ? -1 : newest.index()));
            }
            if (Files.exists(members) && !hasLog && !hasSnapshot) {
                if (isListed(settings, members)) {
                    throw new CorruptDataException("its log is missing");
                }
                // It stopped while receiving its first snapshot. It was not part of any quorum yet, and is added again.
                Directories.delete(group);
                return;
            }
            if (hasSnapshot && settings.cluster() != null) {
                refuseUnreadable(members);
            }
            refuseOtherKind(settings, directory, members);
            if (hasLog) {
                checkLog(settings, current, snapshots, newest);
            }
        } catch (InvalidProtocolBufferException e) {
            throw startException(
                    settings, directory, new CorruptDataException("the membership file " + members + " is corrupt", e));
        } catch (CorruptDataException e) {
            throw startException(settings, directory, e);
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    /** Ratis skips a corrupt snapshot that has no checksum file. Call if no log entry follows the one that it loads instead. */
    private static void refuseSkippedSnapshot(Path snapshots, SnapshotFile loaded) throws IOException {
        SnapshotFile skipped = SnapshotFile.newest(SnapshotFile.list(snapshots));
        if (skipped != null && skipped.index() > loaded.index()) {
            throw new CorruptDataException("the snapshot " + skipped.file() + " is corrupt, and the entries from "
                    + (loaded.index() + 1) + ", which follow the older snapshot, are missing");
        }
    }

    private static void refuseUnreadableVote(Path vote) throws IOException {
        Properties content = new Properties();
        try (Reader in = Files.newBufferedReader(vote)) {
            content.load(in);
            long term = Long.parseLong(content.getProperty("term", "none"));
            if (term < 0 || content.getProperty("votedFor") == null) {
                throw new IllegalArgumentException("term " + term + " and no vote");
            }
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new CorruptDataException("the vote file " + vote + " is corrupt", e);
        }
    }

    /** Ratis would continue with an older configuration, or none. */
    private static void refuseUnreadable(Path members) throws IOException {
        try {
            if (!LogEntryProto.parseFrom(Files.readAllBytes(members)).hasConfigurationEntry()) {
                throw new CorruptDataException("the membership file " + members + " is corrupt");
            }
        } catch (NoSuchFileException e) {
            throw new CorruptDataException("the membership file " + members + " is missing", e);
        }
    }

    private static List<String> ids(Path members) throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(members)).getConfigurationEntry().getPeersList().stream()
                .map(peer -> RaftPeers.memberId(RaftPeerId.valueOf(peer.getId())))
                .toList();
    }

    /** Whether the stored configuration lists this member as a voter. */
    private static boolean isListed(MemberSettings settings, Path members) throws IOException {
        ClusterSettings cluster = settings.cluster();
        return cluster == null || ids(members).contains(cluster.self().id());
    }

    /** Refuses a single node's directory for a cluster member, and vice versa: no leader could ever be elected. */
    private static void refuseOtherKind(MemberSettings settings, Path directory, Path members) throws IOException {
        if (!Files.exists(members)) {
            return;
        }
        List<String> ids = ids(members);
        boolean stoodAlone = ids.equals(List.of(RaftPeers.ALONE.toString()));
        ClusterSettings cluster = settings.cluster();
        if (cluster == null && !stoodAlone) {
            throw new StartException("the directory " + directory + " belongs to a member of the cluster " + ids
                    + "; configure the members and this member's id, or use another directory");
        }
        if (cluster != null && stoodAlone && !cluster.self().id().equals(ids.get(0))) {
            throw new StartException("the directory " + directory + " belongs to a single node, not to a cluster"
                    + " member; start it without members, or use another directory");
        }
    }

    /**
     * Deletes a log that ends before the snapshot, which a power loss can cause. The leader would alternate between the
     * entries after the log and those after the snapshot, and Ratis 3.3.0 would accept neither.
     */
    private static void checkLog(MemberSettings settings, Path current, Path snapshots, @Nullable SnapshotFile newest)
            throws IOException {
        long last = LogFiles.check(current, newest == null ? -1 : newest.index());
        if (newest != null && last < 0) {
            refuseSkippedSnapshot(snapshots, newest);
        }
        if (newest != null && last < newest.index() && SnapshotFile.isIntact(newest.file(), settings.clusterName())) {
            LOG.warn(
                    "the log in {} ends at index {}, before the snapshot at {}; deleting the log",
                    current,
                    last,
                    newest.index());
            LogFiles.delete(current);
        }
        new RaftConfigFileGuard(current).rewind(last, newest == null ? -1 : newest.index());
    }

    private static void refuseFullDisk(Path directory) {
        try {
            long free = Files.getFileStore(directory).getUsableSpace();
            if (free < MIN_FREE_BYTES) {
                throw new StartException("the directory " + directory + " has only " + free
                        + " bytes of free space; at least " + MIN_FREE_BYTES + " are required");
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    private static boolean hasNoFiles(Path directory, String names) throws IOException {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, names)) {
            return !found.iterator().hasNext();
        }
    }

    private static StartException unreadable(Path directory, IOException e) {
        return new StartException("the directory " + directory + " cannot be read: " + e, e);
    }
}
