package io.concordcache.raft.member;

import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/** The addresses of one server behind a proxy that a test can take away. */
public final class InterruptibleServer implements AutoCloseable {
    private final List<Member> addresses = LocalCluster.freeMembers("proxy", "server");
    private final TcpProxy proxy =
            TcpProxy.throttled(addresses.get(0).port(), addresses.get(1).port());

    public InterruptibleServer() throws IOException {}

    public URI memberUri() {
        return URI.create("concord:local?member=a&members=a=" + addresses.get(0).address() + "&listen="
                + addresses.get(1).address());
    }

    public URI clientUri() {
        return URI.create("concord://" + addresses.get(0).address());
    }

    /** Runs the action while no client has a connection. */
    public void withoutClients(Runnable action) throws IOException {
        proxy.cutDuring(action);
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
