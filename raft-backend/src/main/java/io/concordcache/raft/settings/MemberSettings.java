package io.concordcache.raft.settings;

import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.tls.Security;
import io.concordcache.raft.tls.TlsSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of one member.
 *
 * @param clusterName names the group; a directory holds the data of one cluster only
 * @param durability what survives the end of the member
 * @param directory where log and snapshots lie; null for {@link Durability#MEMORY}, else needed
 * @param listen where to listen; null for the address of this member, and for no port at all if it stands alone
 * @param cluster the cluster to be part of, null to stand alone
 * @param readLease how long this member may answer reads by itself after the log granted it (default 1 s, in elapsed time);
 *     zero for not at all. Too short: reads ask the others more often; too long: writes wait as long for a member that is
 *     gone
 * @param linkCompression of what this member sends over connections that it makes to others, and of what comes back
 *     (default off); needs its library on both sides, else what is sent stays as it is
 * @param security how the port is protected (default: no TLS, and so on no address but loopback)
 * @param operationTimeout how long a call may wait (default 5 s). Too small: calls fail in a long garbage collection; too
 *     large: callers hang as long when something is broken
 * @param snapshots when snapshots are taken
 * @param limits what is refused by its size
 * @param featureLevel the level to raise the store to once all members support it; {@link #AUTO_LEVEL} for the newest in a new
 *     store, and no change in an existing one
 */
public record MemberSettings(
        String clusterName,
        Durability durability,
        @Nullable Path directory,
        @Nullable InetSocketAddress listen,
        @Nullable ClusterSettings cluster,
        Duration readLease,
        Compression linkCompression,
        Security security,
        Duration operationTimeout,
        SnapshotTriggers snapshots,
        SizeLimits limits,
        int featureLevel)
        implements StoreSettings {
    public static final String DEFAULT_CLUSTER_NAME = "concord";
    public static final Duration DEFAULT_OPERATION_TIMEOUT = Duration.ofSeconds(5);
    public static final Duration DEFAULT_READ_LEASE = Duration.ofSeconds(1);

    public static final int AUTO_LEVEL = 0;
    private static final Duration LONGEST_LEASE = Duration.ofHours(1);

    public MemberSettings {
        if (durability == Durability.MEMORY && directory != null) {
            throw new IllegalArgumentException("durability memory keeps nothing, so it takes no directory (" + directory
                    + "); choose durability disk or fsync to keep the data there");
        }
        if (durability != Durability.MEMORY && directory == null) {
            throw new IllegalArgumentException("durability disk and fsync need a directory");
        }
        if (readLease.isNegative() || readLease.compareTo(LONGEST_LEASE) > 0) {
            throw new IllegalArgumentException("readLease must be from 0 to one hour, not " + readLease);
        }
        TlsSettings tls = security.tls();
        if (tls != null && !tls.hasCertificate()) {
            throw new IllegalArgumentException(
                    "a member needs a certificate to use TLS: set tls.certificate and tls.key," + " or tls.keystore");
        }
        if (operationTimeout.toMillis() < 1) {
            throw new IllegalArgumentException("operationTimeout must be positive, not " + operationTimeout);
        }
    }

    /** Where this member listens, null for no port at all. */
    @Nullable
    public InetSocketAddress address() {
        if (listen != null || cluster == null) {
            return listen;
        }
        return InetSocketAddress.createUnresolved(
                cluster.self().host(), cluster.self().port());
    }

    /**
     * How log and snapshots are kept while the member runs. One of a cluster has files, from which others can catch up, also if it
     * removes them at its end.
     */
    public Durability logDurability() {
        return durability == Durability.MEMORY && cluster != null ? Durability.DISK : durability;
    }

    /** A member alone that keeps nothing. */
    public static MemberSettings memory() {
        return defaults(Durability.MEMORY, null);
    }

    /** A member alone that keeps its data in a directory, which is made if need be. */
    public static MemberSettings durable(Durability durability, Path directory) {
        return defaults(durability, directory);
    }

    /** A member of a cluster that keeps its data in a directory. */
    public static MemberSettings member(Durability durability, Path directory, ClusterSettings cluster) {
        return defaults(durability, directory).with(cluster);
    }

    /** The same member in a cluster. */
    public MemberSettings with(ClusterSettings of) {
        return new MemberSettings(
                clusterName,
                durability,
                directory,
                listen,
                of,
                readLease,
                linkCompression,
                security,
                operationTimeout,
                snapshots,
                limits,
                featureLevel);
    }

    /** The same member, with its port protected so. */
    public MemberSettings with(Security how) {
        return new MemberSettings(
                clusterName,
                durability,
                directory,
                listen,
                cluster,
                readLease,
                linkCompression,
                how,
                operationTimeout,
                snapshots,
                limits,
                featureLevel);
    }

    private static MemberSettings defaults(Durability durability, @Nullable Path directory) {
        return new MemberSettings(
                DEFAULT_CLUSTER_NAME,
                durability,
                directory,
                null,
                null,
                DEFAULT_READ_LEASE,
                Compression.OFF,
                Security.LOOPBACK,
                DEFAULT_OPERATION_TIMEOUT,
                SnapshotTriggers.DEFAULT,
                SizeLimits.DEFAULT,
                AUTO_LEVEL);
    }
}
