package io.concordcache.raft.member;

import io.concordcache.raft.log.EngineLog;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.Compression;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.ratis.link.RatisVersion;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Starts a member, and starts it again in another life when the others know it with data that it has no more. */
final class MemberStarts {
    private static final Logger LOG = Log.of(MemberStarts.class);

    private MemberStarts() {}

    /**
     * A member that serves; one that is joining, that waits to be added.
     *
     * @throws StartException if it cannot; the message says why and what to do
     */
    static MemberLife serving(MemberSettings settings, Users users) {
        long began = System.nanoTime();
        while (true) {
            try {
                return awaited(open(settings, users));
            } catch (StartException e) {
                boolean isLate = System.nanoTime() - began >= TimeUnit.SECONDS.toNanos(Replica.START_TIMEOUT_SECONDS);
                if (isLate || !(e.getCause() instanceof ForgottenException)) {
                    throw e;
                }
                LOG.warn("{}. What it has is dropped, and it begins anew with what the others have", e.getMessage());
                drop(settings, e);
            }
        }
    }

    /** The same without what its directory has. */
    static MemberLife anew(MemberSettings settings, Users users) {
        drop(settings, new StartException("the directory " + settings.directory() + " cannot be emptied"));
        return serving(settings, users);
    }

    private static MemberLife awaited(MemberLife life) {
        try {
            life.awaitService();
            return life;
        } catch (RuntimeException | Error e) {
            life.close();
            throw e;
        }
    }

    /** @throws StartException the one given, if the directory cannot be emptied */
    private static void drop(MemberSettings settings, StartException why) {
        Path directory = settings.directory();
        if (directory == null) {
            return; // it went with the store
        }
        try (StoreDirectory locked = StoreDirectory.open(directory)) {
            Lives.drop(settings, locked.path());
        } catch (IOException failure) {
            why.addSuppressed(failure);
            throw why;
        }
    }

    /** One that may not know a leader yet. */
    static MemberLife open(MemberSettings settings, Users users) {
        RatisVersion.require();
        EngineLog.quiet();
        requireLibrary(settings.linkCompression());
        try {
            return openOnce(settings, users, null);
        } catch (StartException e) {
            ClusterSettings cluster = settings.cluster();
            if (cluster == null || !(e.getCause() instanceof ForgottenException forgotten)) {
                throw e;
            }
            drop(settings, e);
            return openOnce(Lives.next(settings, cluster, forgotten), users, forgotten.begins());
        }
    }

    /** @param begins the group that it begins, null for the one of its directory, or for any that it finds */
    private static MemberLife openOnce(MemberSettings settings, Users users, Founding.@Nullable Group begins) {
        StoreDirectory directory = settings.durability() == Durability.MEMORY
                ? StoreDirectory.temporary(settings.cluster() != null)
                : StoreDirectory.open(Objects.requireNonNull(settings.directory()));
        MemberLife life;
        try {
            life = new MemberLife(
                    new MemberParts(Lives.inDirectory(settings, directory.path()), directory, users, begins));
        } catch (RuntimeException | Error e) {
            directory.close();
            throw e;
        }
        try {
            life.parts().replica.start();
            return life;
        } catch (RuntimeException | Error e) {
            life.close();
            throw e;
        }
    }

    /** Fails now, and not at the first large entry. */
    private static void requireLibrary(Compression linkCompression) {
        try {
            linkCompression.requireLibrary();
        } catch (MarshalException e) {
            throw new StartException("what members send each other cannot be compressed here: " + e.getMessage(), e);
        }
    }
}
