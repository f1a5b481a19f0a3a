package io.concordcache.transactions.differential;

import io.concordcache.raft.member.TcpProxy;
import java.io.IOException;

/** A running instance of the application. */
final class Instance implements AutoCloseable {
    private final Release release;
    private final ResultVersion version;
    private final Application application;

    /** The client's only way to its server; null if the instance is no client. */
    private final TcpProxy link;

    private boolean isCutOff;

    Instance(Release release, ResultVersion version, Application application, TcpProxy link) {
        this.release = release;
        this.version = version;
        this.application = application;
        this.link = link;
    }

    Release release() {
        return release;
    }

    ResultVersion version() {
        return version;
    }

    Application application() {
        return application;
    }

    /** Returns whether the program has made the store unavailable to this instance. */
    boolean isCutOff() {
        return isCutOff;
    }

    void disconnect() throws IOException {
        isCutOff = true;
        if (link != null) {
            link.blockClients();
            link.dropConnections();
        }
    }

    /** Records that the server has stopped. */
    void loseServer() {
        isCutOff = true;
    }

    void reconnect() {
        isCutOff = false;
        if (link != null) {
            link.admitClients();
        }
    }

    @Override
    public void close() throws IOException {
        application.close();
        if (link != null) {
            link.close();
        }
    }
}
