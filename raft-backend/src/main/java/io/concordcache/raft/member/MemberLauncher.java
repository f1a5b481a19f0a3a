package io.concordcache.raft.member;

import io.concordcache.raft.log.ratis.RatisLogging;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.member.identity.IncarnationFiles;
import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.membership.Decision;
import io.concordcache.raft.membership.Predecessor;
import io.concordcache.raft.ratis.link.RatisVersion;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Prepares the directory for an incarnation of a member, and starts its Raft server. */
final class MemberLauncher {
    /**
     * State passed from one incarnation to the next.
     *
     * @param decision why the previous one ended; null to start from the contents of the directory
     * @param predecessor the previous incarnation's predecessor
     */
    record Handover(@Nullable Decision decision, @Nullable Predecessor predecessor) {
        static final Handover NONE = new Handover(null, null);
    }

    private MemberLauncher() {}

    /**
     * Starts a member without waiting for its cluster.
     *
     * @throws StartException if the start fails; the message says why and what to do
     */
    static MemberLifecycle open(MemberSettings settings, StoreRegistrations registrations, Handover handover) {
        RatisVersion.require();
        RatisLogging.quiet();
        requireLibrary(settings.linkCompression());
        StoreDirectory directory = settings.durability() == Durability.MEMORY
                ? StoreDirectory.temporary(
                        settings.cluster() != null, registrations.memory().dataLimit())
                : StoreDirectory.open(Objects.requireNonNull(settings.directory()));
        MemberLifecycle lifecycle;
        try {
            ClusterSettings cluster = settings.cluster();
            lifecycle = new MemberLifecycle(
                    cluster == null
                            ? new MemberComponents(settings, directory, registrations, null)
                            : createIncarnation(settings, cluster, directory, registrations, handover));
        } catch (RuntimeException | Error e) {
            directory.close();
            throw e;
        }
        try {
            lifecycle.start(handover.decision() instanceof Decision.Bootstrap bootstrap ? bootstrap : null);
            return lifecycle;
        } catch (RuntimeException | Error e) {
            lifecycle.close();
            throw e;
        }
    }

    private static MemberComponents createIncarnation(
            MemberSettings settings,
            ClusterSettings cluster,
            StoreDirectory directory,
            StoreRegistrations registrations,
            Handover handover) {
        IncarnationFiles files = new IncarnationFiles(directory.path(), settings.clusterName());
        Decision decision = handover.decision();
        Predecessor predecessor = null;
        Member self;
        try {
            if (decision instanceof Decision.Retire retire) {
                files.retire(retire.position());
                self = retire.next();
                predecessor = retire.predecessor();
            } else if (decision instanceof Decision.Discard discard) {
                self = files.discardAndRestore(cluster, discard.next());
                predecessor = self.equals(discard.next()) ? handover.predecessor() : null;
            } else if (decision instanceof Decision.Bootstrap bootstrap) {
                files.discard();
                self = bootstrap.self();
            } else {
                self = files.resume(cluster);
                if (!Files.exists(directory.path().resolve(ClusterSettings.MEMBER_FILE))
                        && handover.predecessor() != null) {
                    predecessor = handover.predecessor();
                    self = self.nextIncarnation(new SecureRandom().nextInt());
                }
            }
        } catch (IOException e) {
            throw new StartException("the directory " + directory.path() + " cannot be read or written: " + e, e);
        }
        return new MemberComponents(settings.with(cluster.withSelf(self)), directory, registrations, predecessor);
    }

    /** Fails at startup rather than at the first large entry. */
    private static void requireLibrary(Compression linkCompression) {
        try {
            linkCompression.requireLibrary();
        } catch (MarshalException e) {
            throw new StartException("link compression is not available: " + e.getMessage(), e);
        }
    }
}
