package io.concordcache.server;

import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.management.StoreBean;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.shard.ShardAdmin;
import io.concordcache.raft.shard.ShardAnnouncer;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.ShardCoordinator;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The member, admin port and JMX bean of a server process. The admin port opens before the member has a quorum, because that is
 * when an operator needs it. One thread starts the runtime; any thread may close it at any time.
 */
final class ServerRuntime implements AutoCloseable {
    private final @Nullable AdminSettings adminSettings;
    private final CountDownLatch closed = new CountDownLatch(1);

    // Guarded by this.
    private @Nullable RoutingStore router;
    private @Nullable ShardCoordinator coordinator;
    private @Nullable ShardAnnouncer announcer;
    private @Nullable AdminServer admin;
    private StoreBean.@Nullable Registration bean;
    private boolean closing;

    /** @param adminSettings null for no admin port */
    ServerRuntime(@Nullable AdminSettings adminSettings) {
        this.adminSettings = adminSettings;
    }

    /**
     * Starts the member and blocks until it serves.
     *
     * @return null if the runtime was closed first
     * @throws StartException if the member or the admin port cannot start
     */
    @Nullable
    MemberStore start(ServerSettings settings) {
        try {
            MemberStore started =
                    MemberStore.start(settings.member(), settings::definition, opened -> opened(opened, settings));
            return isClosing() ? null : started;
        } catch (StartException | StoreException e) {
            if (isClosing()) {
                return null;
            }
            throw e;
        }
    }

    private synchronized void opened(MemberStore opened, ServerSettings settings) {
        if (closing) {
            throw new StartException("the server is shutting down");
        }
        router = new RoutingStore(opened, ShardClients.connectorOf(settings.member()));
        coordinator = ShardCoordinator.start(opened, settings.member());
        announcer = ShardAnnouncer.start(opened, settings.member(), settings.shardName(), settings.shardHome());
        opened.onShardChange(new ShardAdmin(router));
        admin = adminSettings == null ? null : AdminServer.start(router, adminSettings);
        bean = StoreBean.register(opened);
    }

    private synchronized boolean isClosing() {
        return closing;
    }

    /** Returns the URL of the admin port, or null if there is none. */
    synchronized @Nullable String adminUrl() {
        return admin == null ? null : admin.url();
    }

    void awaitClosed() throws InterruptedException {
        closed.await();
    }

    /** Aborts a start that still waits for a quorum, and shuts the member down gracefully. */
    @Override
    public void close() {
        synchronized (this) {
            closing = true;
            if (admin != null) {
                admin.close();
            }
            if (bean != null) {
                bean.close();
            }
            if (announcer != null) {
                announcer.close();
            }
            if (coordinator != null) {
                coordinator.close();
            }
            if (router != null) {
                router.close();
            }
        }
        closed.countDown();
    }
}
