package io.concordcache.raft.client;

import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import java.lang.reflect.Field;

/** What fault runs need to know about a client; in its package to reach {@link ServerPool}. */
public final class ClientInternals {
    private ClientInternals() {}

    private static ClientStore home(CacheStore client) {
        return (ClientStore) ((RoutingStore) client).home();
    }

    public static long lapsedLeases(CacheStore client) {
        return home(client).counters().lapsedLeases();
    }

    /** Returns the member that serves the client's reads and grants its lease. */
    public static Member server(CacheStore client) {
        try {
            Field servers = ClientStore.class.getDeclaredField("servers");
            servers.setAccessible(true);
            return ((ServerPool) servers.get(home(client))).current();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
