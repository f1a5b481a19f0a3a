package io.concordcache.raft.member;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** A store with a budget that a {@link Ballast} fills quickly. */
public final class SmallStores implements AutoCloseable {

    private final List<CacheStore> stores = new ArrayList<>();
    private final String servers;

    /** Returns when all serve. The single node is a server; a member or client has a cluster of three. */
    public SmallStores(StoreRole role) {
        List<String> addresses = FreePorts.addresses(role == StoreRole.SINGLE_NODE ? 1 : 3);
        servers = String.join(",", addresses);
        stores.addAll(LocalCluster.openMembers(addresses, "memory.max=4MB", SmallStores::open));
        if (role == StoreRole.CLIENT) {
            stores.add(0, open(URI.create("concord://" + servers)));
        }
    }

    private static CacheStore open(URI uri) {
        return NodeRegistry.openPrivateStore(SettingsLoader.ofThisProcess()
                .load(uri, SmallStores.class.getClassLoader(), null)
                .node());
    }

    public CacheStore store() {
        return stores.get(0);
    }

    /** Returns the comma-separated addresses of the members. */
    public String servers() {
        return servers;
    }

    @Override
    public void close() {
        stores.forEach(CacheStore::close);
    }
}
