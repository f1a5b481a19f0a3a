package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.UnmappedRegion;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.hibernate.cfg.CacheSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the regions that an application's other instances use, without a session factory. Opens their store on first use. Thread-safe. */
final class StartupRegions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StartupRegions.class);

    /** The members that a quorum needs may be waiting for the migration that this one runs. */
    private static final long OPEN_SECONDS = 10;

    private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<Map<String, Object>> properties;
    private final CompletableFuture<@Nullable StoreConnection> connection = new CompletableFuture<>();

    /** Null until the first use. */
    private volatile @Nullable String namePrefix;

    private volatile boolean isClosed;
    private List<RoleHandle> listed = List.of();
    private long nextListingNanos = System.nanoTime();

    StartupRegions(Supplier<Map<String, Object>> properties) {
        this.properties = properties;
    }

    /** Returns a handle for all keys of each region. Returns none if no other instance can reach the store, or if it is unavailable. Blocks. */
    synchronized List<RoleHandle> all() {
        String prefix = Objects.requireNonNullElseGet(namePrefix, this::open);
        StoreConnection store = connection.getNow(null);
        if (store != null && store.store().outage() == null && System.nanoTime() - nextListingNanos >= 0) {
            try {
                listed = store.store().caches().stream()
                        .filter(cache -> cache.definition().name().startsWith(prefix))
                        .filter(cache -> !cache.definition().name().endsWith(InstanceRegistry.REGION))
                        .filter(cache -> !cache.definition().name().endsWith(DatabaseCheck.REGION))
                        .map(cache -> RoleHandle.ofRegion(UnmappedRegion.of(cache)))
                        .toList();
            } catch (StoreException e) {
                warn(e);
            }
            nextListingNanos = System.nanoTime() + LISTING_NANOS;
        }
        return listed;
    }

    private String open() {
        namePrefix = CacheDefinition.nameOfRegion("");
        try {
            Map<String, Object> given = new HashMap<>(properties.get());
            if (given.get(CacheSettings.CACHE_REGION_PREFIX) instanceof String prefix && !prefix.isBlank()) {
                namePrefix = CacheDefinition.nameOfRegion(prefix.strip() + ".");
            }
            Thread thread = DaemonThreads.named("concord-hibernate-open").newThread(() -> connect(given));
            thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
            thread.start();
            var _ = connection.get(OPEN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            warn(e);
        }
        return Objects.requireNonNull(namePrefix);
    }

    /** An outage must not fail the startup, and the outbox needs a session factory. */
    private void connect(Map<String, Object> given) {
        try {
            given.keySet().removeIf(key -> key.startsWith(RegionSettings.PREFIX + "outbox"));
            given.put(RegionSettings.PREFIX + "on-unavailable", "degrade");
            StoreConnection opened = StoreConnection.openIfShared(RegionSettings.of(given));
            if (!connection.complete(opened) && opened != null) {
                opened.close();
            }
        } catch (RuntimeException e) {
            warn(e);
            connection.complete(null);
        }
    }

    private static void warn(Exception cause) {
        LOG.warn(
                "Writes during startup cannot be locked in the second-level cache. Its regions are cleared when the session factory starts: {}",
                cause.toString());
    }

    /** Returns whether a write has asked for the regions. */
    boolean wereRequested() {
        return namePrefix != null;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns the store of the regions that {@link #all} has returned. */
    StoreConnection store() {
        return Objects.requireNonNull(connection.getNow(null));
    }

    @Override
    public void close() {
        isClosed = true;
        StoreConnection store = connection.complete(null) ? null : connection.getNow(null);
        if (store != null && !store.isClosed()) {
            store.close();
        }
    }
}
