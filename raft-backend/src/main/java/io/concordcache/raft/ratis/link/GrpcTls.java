package io.concordcache.raft.ratis.link;

import io.concordcache.raft.tls.Tls;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNames;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** Adapts {@link Tls} to gRPC: each new connection uses the current certificates. */
public final class GrpcTls extends SslContext {
    private final Tls tls;
    private final boolean client;
    private volatile Delegate made;

    private record Delegate(SSLContext from, JdkSslContext context) {}

    private GrpcTls(Tls tls, boolean client) {
        this.tls = tls;
        this.client = client;
        made = createDelegate();
    }

    /** Returns a context for inbound connections. */
    static SslContext server(Tls tls) {
        return new GrpcTls(tls, false);
    }

    /** Returns a context for outbound connections; gRPC verifies the host name. */
    public static SslContext client(Tls tls) {
        return new GrpcTls(tls, true);
    }

    private Delegate createDelegate() {
        SSLContext from = tls.context();
        ClientAuth demand =
                client ? ClientAuth.NONE : tls.demandsClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
        return new Delegate(
                from,
                new JdkSslContext(
                        from,
                        client,
                        null,
                        IdentityCipherSuiteFilter.INSTANCE,
                        new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                ApplicationProtocolNames.HTTP_2),
                        demand,
                        Tls.PROTOCOLS.toArray(new String[0]),
                        false));
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private JdkSslContext delegate() {
        Delegate now = made;
        if (now.from != tls.context()) {
            now = createDelegate();
            made = now;
        }
        return now.context;
    }

    @Override
    public boolean isClient() {
        return client;
    }

    @Override
    public List<String> cipherSuites() {
        return delegate().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // the overridden method returns this type
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return delegate().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return delegate().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return delegate().newEngine(allocator, host, port);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return delegate().sessionContext();
    }
}
