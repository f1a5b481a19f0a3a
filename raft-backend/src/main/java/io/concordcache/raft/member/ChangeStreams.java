package io.concordcache.raft.member;

import io.concordcache.raft.access.SeldomLog;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.Replies;
import io.concordcache.raft.ratis.link.Rpc;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The streams of changes that clients read from this member. */
final class ChangeStreams {
    /** A client that lags by more is told that it missed something. */
    private static final int MAX_WAITING = 20_000;
    /** The same, in bytes: they leave as one message, and all clients of a member share its heap. */
    private static final long MAX_WAITING_BYTES =
            Math.min(Rpc.MAX_MESSAGE_BYTES - (8L << 20), Runtime.getRuntime().maxMemory() / 32);

    private static final int BATCH_ENTRIES = 64;
    private static final int BATCH_BYTES = 16 << 10;

    /** About what surrounds keys and values. */
    private static final int CHANGE_BYTES = 100;

    private static final SeldomLog NOT_SENT = new SeldomLog(Log.of(ChangeStreams.class));

    private final List<ChangeStream> feeds = new CopyOnWriteArrayList<>();
    private final Subscriptions subscriptions;
    private final Replica replica;
    private final ReadConsistency consistency;

    ChangeStreams(Subscriptions subscriptions, Replica replica, ReadConsistency consistency) {
        this.subscriptions = subscriptions;
        this.replica = replica;
        this.consistency = consistency;
    }

    /** Called on the thread that applies the log, after the changes of the entry were published. */
    void applied(long index, LeaderClock clock) {
        if (feeds.isEmpty()) {
            return;
        }
        long committed = replica.stateMachine().committedIndex();
        for (ChangeStream feed : feeds) {
            feed.applied(index, committed, clock);
        }
    }

    /**
     * Opens a stream of the changes of a cache. The first message, without changes, says that it is open.
     *
     * @param check throws if the client may not hear of them any more
     */
    void open(long cacheId, RpcService.Sink sink, Runnable check) {
        ChangeStream feed = new ChangeStream(sink, check, MAX_WAITING_BYTES);
        consistency.ready(ReadLevel.EVENTUAL);
        CacheStore.Subscription subscription = subscriptions.add(cacheId, feed);
        feed.closing = () -> {
            feeds.remove(feed);
            subscription.close();
        };
        feeds.add(feed);
        sink.onCancel(feed.closing);
        sink.onReady(feed::flush);
        // The changes of an entry that is just being applied may have been published before the feed was there to hear.
        long from = replica.newestIndex();
        var unused = replica.stateMachine()
                .applied()
                .await(from)
                .thenAccept(applied -> feed.begin(from, consistency.nowMillis()));
    }

    /** Ends the streams of those who may not hear any more. */
    void checkAll() {
        for (ChangeStream feed : feeds) {
            feed.check();
        }
    }

    /** The changes of one cache on their way to one client; they wait while the connection is busy. */
    static final class ChangeStream implements ChangeListener {
        private final RpcService.Sink sink;
        private final Runnable check;
        private final long maxBytes;
        private volatile Runnable closing = () -> {};
        /** Changes of the entry that is being applied. A message has an entry whole: its reader would miss the rest. */
        private final List<Change> coming = new ArrayList<>();

        private long comingBytes;

        private List<Change> waiting = new ArrayList<>();
        private long waitingBytes;
        private boolean begun;
        private boolean ended;
        private boolean missed;
        private long index = -1;
        private long nowMillis;
        private long sentIndex = -1;

        /** @param maxBytes of changes that may wait */
        ChangeStream(RpcService.Sink sink, Runnable check, long maxBytes) {
            this.maxBytes = maxBytes;
            this.sink = sink;
            this.check = check;
        }

        void check() {
            try {
                check.run();
            } catch (StoreException e) {
                end(Replies.response(e));
            }
        }

        private synchronized void end(Response last) {
            if (!ended) {
                ended = true;
                closing.run();
                sink.send(last);
                sink.complete();
            }
        }

        /** All changes after this index are heard, and what was before is to be read. */
        synchronized void begin(long at, long millis) {
            begun = true;
            index = Math.max(index, at);
            nowMillis = Math.max(nowMillis, millis);
            send();
        }

        @Override
        public synchronized void changed(Change change) {
            coming.add(change);
            comingBytes += CHANGE_BYTES + change.key().length() + bytes(change.before()) + bytes(change.after());
        }

        private static long bytes(@Nullable Entry entry) {
            return entry == null ? 0 : entry.value().length();
        }

        private boolean isTooMuch(int changes, long bytes) {
            return changes > MAX_WAITING || bytes > maxBytes;
        }

        @Override
        public synchronized void missed() {
            missed = true;
            waiting = new ArrayList<>();
            waitingBytes = 0;
        }

        /** A member that is behind sends many entries in one message, or many streams could keep it from catching up. */
        synchronized void applied(long at, long committed, LeaderClock clock) {
            if (isTooMuch(waiting.size() + coming.size(), waitingBytes + comingBytes)) {
                missed();
            }
            if (!isTooMuch(coming.size(), comingBytes)) {
                waiting.addAll(coming);
                waitingBytes += comingBytes;
            }
            coming.clear();
            comingBytes = 0;
            index = at;
            nowMillis = clock.estimate();
            if (at >= committed || at - sentIndex >= BATCH_ENTRIES || waitingBytes >= BATCH_BYTES) {
                flush();
            }
        }

        synchronized void flush() {
            if (begun && sink.isReady() && index > sentIndex) {
                send();
            }
        }

        private void send() {
            if (ended) {
                return;
            }
            try {
                sink.send(new Response.Changes(missed, waiting, index, nowMillis));
            } catch (RuntimeException | OutOfMemoryError e) {
                // The thread that applies the log may have come here, and the log goes on without this client.
                NOT_SENT.warn(
                        "a client is told that it missed changes up to entry {} of the log, since they could not be sent: {}",
                        index,
                        e.toString());
                missed();
                return;
            }
            sentIndex = index;
            missed = false;
            waiting = new ArrayList<>();
            waitingBytes = 0;
        }
    }
}
