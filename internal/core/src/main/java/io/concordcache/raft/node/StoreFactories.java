package io.concordcache.raft.node;

import io.concordcache.raft.store.StartException;
import java.util.ServiceLoader;

/**
 * The store implementations that the application has. Each has a service type of its own, so that a shaded jar need not merge service files.
 */
final class StoreFactories {
    static final MemberFactory MEMBERS = find(MemberFactory.class, settings -> {
        throw new StartException("these settings start an embedded node, but the application has only Concord's client;"
                + " set concord.servers to connect to servers, or add the dependency"
                + " io.concordcache:concord-raft-backend");
    });
    static final ClientFactory CLIENTS = find(ClientFactory.class, settings -> {
        throw new StartException(
                "cannot connect to " + settings.servers() + ": add the dependency io.concordcache:concord-client");
    });

    private StoreFactories() {}

    private static <T> T find(Class<T> type, T missing) {
        return ServiceLoader.load(type, type.getClassLoader()).findFirst().orElse(missing);
    }
}
