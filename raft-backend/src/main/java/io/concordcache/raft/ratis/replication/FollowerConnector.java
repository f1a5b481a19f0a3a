package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a leader's links to its followers. A new leader steps down if its TLS handshakes outlast the election timeout,
 * and so would each successor. A link that is established too late is therefore kept for this member's next term.
 * Before a transfer of leadership, the links are opened in advance. Thread-safe.
 */
public final class FollowerConnector {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerConnector.class);

    /** Long enough for every other voter to fail a term in between. */
    private static final long SPARE_SECONDS = 30;

    /** A link that has carried no request yet, so no reply of an earlier term can arrive on it. */
    private record UnusedLink(Link link, DeferredReceiver receiver) {}

    private final ScheduledExecutorService timer;
    private final LinkCompression compression;
    private final @Nullable Tls tls;
    private final Map<InetSocketAddress, UnusedLink> spares = new ConcurrentHashMap<>();

    /** The attempts of {@link #prepare} that are in progress. */
    private final Map<InetSocketAddress, CompletableFuture<Boolean>> attempts = new ConcurrentHashMap<>();

    FollowerConnector(ScheduledExecutorService timer, LinkCompression compression, @Nullable Tls tls) {
        this.timer = timer;
        this.compression = compression;
        this.tls = tls;
    }

    /** Opens a new link. Blocks. */
    Link connect(InetSocketAddress address, String threadName, Link.Receiver receiver) throws IOException {
        return Link.connect(address, threadName, timer, compression, tls, receiver);
    }

    /**
     * Returns a spare or new link for log entries. Blocks. The caller must check that the link is open, because the
     * receiver is not notified of an earlier close.
     *
     * @throws IOException also if the term has ended meanwhile
     */
    Link connectForTerm(InetSocketAddress address, Link.Receiver receiver, BooleanSupplier isLeading)
            throws IOException {
        UnusedLink ready = spares.remove(address);
        if (ready == null || !ready.link.isOpen()) {
            ready = openUnused(address);
        }
        if (!isLeading.getAsBoolean()) {
            keep(address, ready);
            throw new IOException("the term ended while connecting");
        }
        ready.receiver.target = receiver;
        return ready.link;
    }

    private UnusedLink openUnused(InetSocketAddress address) throws IOException {
        DeferredReceiver deferred = new DeferredReceiver();
        return new UnusedLink(connect(address, "concord-append", deferred), deferred);
    }

    static InetSocketAddress addressOf(Member member) {
        return InetSocketAddress.createUnresolved(member.host(), member.port());
    }

    /** Opens a spare link to a member unless there is one, and yields whether it is open. Does not block. */
    public CompletableFuture<Boolean> prepare(Member member) {
        InetSocketAddress address = addressOf(member);
        CompletableFuture<Boolean> attempt = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = attempts.putIfAbsent(address, attempt);
        if (earlier != null) {
            return earlier;
        }
        StoreThreads.daemon("concord-connect", timer)
                .newThread(() -> {
                    boolean isOpen = ensureSpare(address);
                    attempts.remove(address);
                    attempt.complete(isOpen);
                })
                .start();
        return attempt;
    }

    private boolean ensureSpare(InetSocketAddress address) {
        try {
            UnusedLink spare = spares.get(address);
            if (spare == null || !spare.link.isOpen()) {
                keep(address, openUnused(address));
            }
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("could not open a spare link to {}", address, e);
            return false;
        }
    }

    private void keep(InetSocketAddress address, UnusedLink spare) {
        UnusedLink replaced = spares.put(address, spare);
        if (replaced != null) {
            replaced.link.close();
        }
        try {
            var _ = timer.schedule(() -> discard(address, spare), SPARE_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            discard(address, spare); // the member is closing
        }
    }

    private void discard(InetSocketAddress address, UnusedLink spare) {
        if (spares.remove(address, spare)) {
            spare.link.close();
        }
    }

    /** Closes the spare links. Call this after the timer's shutdown, which prevents new ones. */
    void close() {
        spares.forEach(this::discard);
    }

    private static final class DeferredReceiver implements Link.Receiver {
        private volatile Link.@Nullable Receiver target;

        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            Link.Receiver known = target;
            if (known == null) {
                throw new IOException("unexpected frame of kind " + kind + " before the first request");
            }
            known.received(kind, id, body);
        }

        @Override
        public void closed() {
            Link.Receiver known = target;
            if (known != null) {
                known.closed();
            }
        }
    }
}
