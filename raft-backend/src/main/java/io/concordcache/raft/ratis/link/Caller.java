package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.CallerIdentity;
import io.concordcache.raft.access.Token;
import io.concordcache.raft.tls.Peer;
import io.concordcache.raft.wire.Response;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The other end of a connection. Thread-safe. */
public final class Caller {
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final String address;
    private volatile CallerIdentity who;
    /** Whether it was seen to be a member; it stays one while it is connected. */
    private volatile boolean member;

    private volatile long askAgain = System.nanoTime();
    /** Null where nothing can be said without being asked. */
    private volatile @Nullable Telling telling;

    /** The way to a caller that hears what it did not ask for. */
    public interface Telling {
        /** Sends this; may wait for the caller to read. Does nothing if the caller is gone. */
        void tell(Response news);
    }

    public Caller(Object address, Peer peer, @Nullable Token token) {
        this.address = String.valueOf(address);
        this.who = new CallerIdentity(peer, token);
    }

    public String address() {
        return address;
    }

    public CallerIdentity who() {
        return who;
    }

    /** Says something that was not asked for; may wait for the caller to read. Only to one that has asked for such news. */
    public void tell(Response news) {
        Telling to = telling;
        if (to != null) {
            to.tell(news);
        }
    }

    public void hears(Telling way) {
        telling = way;
    }

    void shows(Token token) {
        who = new CallerIdentity(who.peer(), token);
    }

    public boolean isMember(MemberCheck members) {
        long now = System.nanoTime();
        if (!member && now - askAgain >= 0) {
            member = members.isMember(who.peer());
            askAgain = now + ASK_NANOS;
        }
        return member;
    }
}
