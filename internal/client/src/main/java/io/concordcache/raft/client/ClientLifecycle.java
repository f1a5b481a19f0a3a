package io.concordcache.raft.client;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.link.RefusedLinkException;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.wire.StatusRequest;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a client to its cluster, keeps its list of members current, and stops it. Thread-safe. */
final class ClientLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLifecycle.class);
    private static final long LEVEL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int IDLE_REFRESH_INTERVALS = 4;
    private static final long FIRST_MOVE_MILLIS = 1_000;

    private final ClientComponents components;
    private final ClientSettings settings;
    private final ServerPool servers;
    private final String name = UUID.randomUUID().toString();

    ClientLifecycle(ClientComponents components) {
        this.components = components;
        this.settings = components.settings;
        this.servers = components.servers;
    }

    /**
     * Waits until the cluster is available, or starts in an outage if the settings allow that.
     *
     * @param shard the name that log lines use; null for the home shard
     * @throws StartException after stopping the client
     */
    void start(@Nullable String shard) {
        String who = "a client of " + (shard == null ? "" : "shard '" + shard + "' of ") + "cluster '"
                + settings.clusterName() + "'";
        try {
            introduce();
            servers.refresh(settings.operationTimeout());
            var _ = components.catalog.caches(Set.of()); // waits for a quorum
            scheduleMemberRefresh();
            moveToLeader();
            components.log.started(
                    who,
                    servers.leader(),
                    "members " + servers.advertised() + ", connected to "
                            + servers.current().id());
        } catch (RequestRejectedException e) {
            stop();
            String hint =
                    e.reason() == Reason.NOT_UNDERSTOOD ? "; this client needs servers of release 0.7.0 or newer" : "";
            throw new StartException("cannot use the servers " + settings.servers() + ": " + e.getMessage() + hint, e);
        } catch (StoreException e) {
            if (settings.startWithoutServers()
                    && !RefusedLinkException.isCauseOf(e)
                    && !Thread.currentThread().isInterrupted()) {
                scheduleMemberRefresh();
                components.log.waiting(who, "for the servers " + settings.servers());
                components.breaker.open(String.valueOf(e.getMessage()));
                return;
            }
            stop();
            throw StartException.noServer(
                    "no server of " + settings.servers() + " serves the cluster '" + settings.clusterName()
                            + "' within " + settings.operationTimeout().toMillis() + " ms: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Waits until the store has {@link FeatureLevel#MINIMUM}, which a new one reaches within moments. In an outage it returns, because the servers reject any
     * command above their level anyway.
     *
     * @throws StartException after stopping the client
     */
    void awaitMinimumLevel() {
        long began = System.nanoTime();
        try {
            while (!servers.log().hasEpochs() && components.breaker.outage() == null) { // only that level has epochs
                int level = components.shardReads.shardState().level();
                if (level >= FeatureLevel.MINIMUM) {
                    return;
                }
                if (System.nanoTime() - began > settings.operationTimeout().toNanos()) {
                    stop();
                    throw new StartException("cannot use the servers " + settings.servers()
                            + ": they are at feature level " + level + ", but this release needs level "
                            + FeatureLevel.MINIMUM + "; run 'concord upgrade finalize' on them first");
                }
                LockSupport.parkNanos(LEVEL_PAUSE_NANOS);
            }
        } catch (StoreException e) {
            LOG.debug("The feature level cannot be read", e);
        }
    }

    private void introduce() {
        components.channels.introduce(
                new StatusRequest.Introduction(name, ConcordRelease.VERSION, components.instruments.certificates()));
    }

    void preferLeader() {
        if (!components.prefersLeader.getAndSet(true)) {
            moveToLeader();
        }
    }

    /** Waits briefly if the client prefers the leader, so that its first reads need no revalidation there. */
    private void moveToLeader() {
        LeaderPreference preference = components.leaderPreference;
        if (preference != null) {
            var _ = preference
                    .start()
                    .copy()
                    .completeOnTimeout(null, FIRST_MOVE_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void scheduleMemberRefresh() {
        long each = ServerPool.REFRESH_INTERVAL.toMillis();
        var _ = components.scheduler.scheduleWithFixedDelay(this::refreshMembers, each, each, TimeUnit.MILLISECONDS);
    }

    /** An idle client refreshes less often, but before its list is {@link ServerPool#STALE}. A lost connection still refreshes it at once. */
    private void refreshMembers() {
        introduce(); // a certificate may have been renewed
        long idle = components.counters.idleIntervals.incrementAndGet();
        if (idle < IDLE_REFRESH_INTERVALS || idle % IDLE_REFRESH_INTERVALS == 0 || servers.needsForwarding()) {
            var _ = servers.refreshAsync(components.usageReporter.nextProbe())
                    .thenAcceptAsync(components.usageReporter::report, components.scheduler);
        }
        if (components.leaderPreference != null) {
            components.leaderPreference.tick();
        }
    }

    void stop() {
        if (!components.closed.compareAndSet(false, true)) {
            return;
        }
        components.log.stopped();
        if (!servers.isInOutage()) {
            components.usageReporter.reportBeforeClosing(servers.current());
        }
        components.close();
    }
}
