package io.concordcache.raft.member;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** A {@link LocalCluster} in which a test can pause what one member receives, or the connections of one client. */
public final class ProxiedCluster implements AutoCloseable {
    private final Map<String, Member> listening = new ConcurrentHashMap<>();
    private final Map<String, TcpProxy> proxies = new ConcurrentHashMap<>();
    private final LocalCluster cluster;

    /** A client that reaches the cluster only through its own proxy. */
    public record Client(ClientStore store, TcpProxy link) implements AutoCloseable {
        /** @param operationTimeout how long a read waits while the link is paused */
        public static Client connect(Member server, Duration readLease, Duration operationTimeout) throws IOException {
            TcpProxy link = new TcpProxy(server);
            ClientSettings settings = RecordCopier.with(
                    ClientSettings.of(TcpProxy.CLIENT_CLUSTER, List.of(link.address())),
                    Map.of("readLease", readLease, "operationTimeout", operationTimeout));
            return new Client(ClientStore.connect(settings), link);
        }

        @Override
        public void close() throws IOException {
            link.resume();
            store.close();
            link.close();
        }
    }

    public ProxiedCluster(int count, UnaryOperator<MemberSettings> adapt) throws IOException {
        cluster = LocalCluster.start(count, settings -> behindProxy(adapt.apply(settings)));
    }

    private MemberSettings behindProxy(MemberSettings settings) {
        Member self = settings.cluster().self();
        Member listen = listening.computeIfAbsent(
                self.id(), id -> LocalCluster.freeMembers(1).get(0));
        proxies.computeIfAbsent(self.id(), id -> {
            try {
                TcpProxy proxy = new TcpProxy(self.port(), listen);
                proxy.blockClients();
                return proxy;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return RecordCopier.with(settings, Map.of("listen", new InetSocketAddress(listen.host(), listen.port())));
    }

    public LocalCluster members() {
        return cluster;
    }

    /** Returns the proxy at a member's advertised address. */
    public TcpProxy linkTo(String id) {
        return proxies.get(id);
    }

    /** Returns the address behind that proxy, for {@link Client#connect}. */
    public Member listenAddress(String id) {
        return listening.get(id);
    }

    @Override
    public void close() throws IOException {
        proxies.values().forEach(TcpProxy::resume);
        cluster.close();
        for (TcpProxy proxy : proxies.values()) {
            proxy.close();
        }
    }
}
