package io.concordcache.raft.settings;

import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TlsSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of one member.
 *
 * @param clusterName names the Raft group; a directory holds the data of one cluster only
 * @param durability which failures the member's data survives
 * @param directory holds the log and snapshots; null for {@link Durability#MEMORY}, otherwise required
 * @param listen the address to bind; null for this member's own address, or for no port at all on a single node
 * @param cluster the cluster to be part of; null for a single node
 * @param readLease how long this member may serve reads locally after the log has granted a lease (default 1 s, in
 *     elapsed time); zero disables leases. Too short: reads contact other members more often; too long: writes wait
 *     that long for a failed member
 * @param linkCompression the compression of this member's outbound connections, in both directions (default off);
 *     without its library on both sides, traffic stays uncompressed
 * @param security how the port is protected (default: no TLS, and therefore loopback only)
 * @param operationTimeout how long a call may wait (default 5 s). Too small: calls fail during a long GC pause; too
 *     large: callers hang that long on a failure
 * @param snapshots when snapshots are taken
 * @param limits the size limits
 * @param featureLevel the level to raise the store to once all members support it; {@link #AUTO_LEVEL} for the newest
 *     in a new store, and no change in an existing one
 * @param readLeaseKeepAlive how long the lease is renewed after the last read (default 1 min); zero to renew it only
 *     while reads arrive
 */
public record MemberSettings(
        String clusterName,
        Durability durability,
        @Nullable Path directory,
        @Nullable InetSocketAddress listen,
        @Nullable ClusterSettings cluster,
        Duration readLease,
        Compression linkCompression,
        SecuritySettings security,
        Duration operationTimeout,
        SnapshotTriggers snapshots,
        SizeLimits limits,
        int featureLevel,
        Duration readLeaseKeepAlive)
        implements StoreSettings {
    public static final String DEFAULT_CLUSTER_NAME = "concord";
    public static final Duration DEFAULT_OPERATION_TIMEOUT = Duration.ofSeconds(5);
    public static final Duration DEFAULT_READ_LEASE = Duration.ofSeconds(1);
    public static final Duration DEFAULT_READ_LEASE_KEEP_ALIVE = Duration.ofMinutes(1);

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

    /** Creates settings with the default keep-alive of the read lease. */
    public MemberSettings(
            String clusterName,
            Durability durability,
            @Nullable Path directory,
            @Nullable InetSocketAddress listen,
            @Nullable ClusterSettings cluster,
            Duration readLease,
            Compression linkCompression,
            SecuritySettings security,
            Duration operationTimeout,
            SnapshotTriggers snapshots,
            SizeLimits limits,
            int featureLevel) {
        this(
                clusterName,
                durability,
                directory,
                listen,
                cluster,
                readLease,
                linkCompression,
                security,
                operationTimeout,
                snapshots,
                limits,
                featureLevel,
                DEFAULT_READ_LEASE_KEEP_ALIVE);
    }

    /** Returns the address to bind, or null for no port at all. */
    @Nullable
    public InetSocketAddress address() {
        if (listen != null || cluster == null) {
            return listen;
        }
        return InetSocketAddress.createUnresolved(
                cluster.self().host(), cluster.self().port());
    }

    /**
     * Returns how the log and snapshots are stored while the member runs. A cluster member always has files, from which
     * others can catch up, even if it deletes them on shutdown.
     */
    public Durability logDurability() {
        return durability == Durability.MEMORY && cluster != null ? Durability.DISK : durability;
    }

    /** Returns settings for a single node that persists nothing. */
    public static MemberSettings memory() {
        return defaults(Durability.MEMORY, null);
    }

    /** Returns settings for a cluster member that keeps its data in a directory. */
    public static MemberSettings member(Durability durability, Path directory, ClusterSettings cluster) {
        return defaults(durability, directory).with(cluster);
    }

    /** Returns a copy that belongs to this cluster. */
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
                featureLevel,
                readLeaseKeepAlive);
    }

    /** Returns a copy with these security settings. */
    public MemberSettings with(SecuritySettings how) {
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
                featureLevel,
                readLeaseKeepAlive);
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
                SecuritySettings.LOOPBACK,
                DEFAULT_OPERATION_TIMEOUT,
                SnapshotTriggers.DEFAULT,
                SizeLimits.DEFAULT,
                AUTO_LEVEL);
    }
}
