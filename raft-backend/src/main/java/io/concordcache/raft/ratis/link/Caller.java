package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.CallerIdentity;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The remote end of an inbound connection. Thread-safe. */
public final class Caller {
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final String address;
    private final ClientDetector detector = new ClientDetector();
    private final ClientRecord client = new ClientRecord();
    private final HistoryPusher history = new HistoryPusher();
    private volatile CallerIdentity who;
    /** Whether it was recognized as a member; it remains one while it is connected. */
    private volatile boolean member;

    private volatile long recheckAt = System.nanoTime();
    /** Null if the connection does not support pushed messages. */
    private volatile @Nullable PushChannel telling;

    /** Null for a gRPC caller. */
    private volatile @Nullable Link link;

    /** Pushes unsolicited messages to a caller. */
    public interface PushChannel {
        /** Sends a message without waiting for the caller. Does nothing if the caller has disconnected. */
        void push(Response message);
    }

    public Caller(Object address, PeerCertificate peer) {
        this.address = String.valueOf(address);
        this.who = new CallerIdentity(peer, null);
    }

    public String address() {
        return address;
    }

    public CallerIdentity identity() {
        return who;
    }

    /** Pushes an unsolicited message to a caller that has opted in to such messages. Does not block. */
    public void push(Response message) {
        PushChannel to = telling;
        if (to != null) {
            to.push(message);
        }
    }

    public void setPushChannel(PushChannel way) {
        telling = way;
    }

    public void setLink(Link inbound) {
        link = inbound;
    }

    /** Returns whether its link is open; false for a gRPC caller. */
    public boolean isConnected() {
        Link inbound = link;
        return inbound != null && inbound.isOpen();
    }

    /** As {@link Link#relayTo}. */
    public void relayTo(Member target, Runnable onClose) throws IOException {
        Objects.requireNonNull(link).relayTo(target, onClose);
    }

    public ClientRecord client() {
        return client;
    }

    /** Describes this caller as a client, for the status. */
    public MemberDiagnostics.Connection describe(long nowNanos) {
        return client.describe(address.substring(address.indexOf('/') + 1), nowNanos);
    }

    HistoryPusher history() {
        return history;
    }

    void record(Request request) {
        detector.record(request);
    }

    /** Returns whether its requests so far are those of a client. Not for authorization. */
    public boolean isClient() {
        return detector.isClient();
    }

    void setToken(Token token) {
        who = new CallerIdentity(who.peer(), token);
    }

    public boolean isMember(MemberAuthenticator members) {
        long now = System.nanoTime();
        if (!member && now - recheckAt >= 0) {
            member = members.isMember(who.peer());
            recheckAt = now + RECHECK_NANOS;
        }
        return member;
    }
}
