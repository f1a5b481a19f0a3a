package io.concordcache.raft.client;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Reads from a member, and tracks the highest log index and timestamps that this client has seen. Thread-safe. */
final class Reads {
    private final Servers servers;
    private final Duration operationTimeout;
    private final LeaderClock clock = new LeaderClock(System::currentTimeMillis, System::nanoTime);
    /** The highest log index that this client has seen. */
    private final AtomicLong newest = new AtomicLong();
    /** The highest version of any entry that was read. */
    private final AtomicLong lastStamp = new AtomicLong();

    /** The highest load timestamp that a member of this cluster has sent. */
    private final AtomicLong loadStamp = new AtomicLong();

    Reads(Servers servers, Duration operationTimeout) {
        this.servers = servers;
        this.operationTimeout = operationTimeout;
    }

    /** Returns the log index that a member must have applied, so that session reads stay monotonic across members. */
    long minIndex(ReadLevel level) {
        return level == ReadLevel.SESSION ? seenIndex() : 0;
    }

    /** Returns a response with an entry or null for each key. */
    Response.Entries read(long cacheId, List<Bytes> keys, ReadLevel level) {
        return read(cacheId, keys, level, operationTimeout);
    }

    /** As {@link #read(long, List, ReadLevel)}, with this timeout. */
    Response.Entries read(long cacheId, List<Bytes> keys, ReadLevel level, Duration timeout) {
        return answered(
                servers.read(new Request.Read(cacheId, keys, level, minIndex(level)), level, timeout), keys.size());
    }

    private Response.Entries answered(Response response, int keys) {
        if (!(response instanceof Response.Entries entries) || entries.entries().size() != keys) {
            throw new StoreUnavailableException("not read: unexpected response " + response);
        }
        answered(entries);
        return entries;
    }

    /** Records the log index, the leader's time and the timestamps of a response. */
    void answered(Response.Entries entries) {
        seen(entries.upTo());
        clock.observed(entries.nowMillis());
        heardLoadStamp(entries.loadStamp());
        for (Entry entry : entries.entries()) {
            if (entry != null && entry.version() > lastStamp.get()) {
                lastStamp.accumulateAndGet(entry.version(), Math::max);
            }
        }
    }

    /** Records that the client has seen the log up to this index. */
    void seen(long index) {
        if (index > newest.get()) {
            newest.accumulateAndGet(index, Math::max);
        }
    }

    long seenIndex() {
        return newest.get();
    }

    /** Forgets the session's position, because a new cluster has replaced the old one. */
    void beganAnew() {
        newest.set(0);
        lastStamp.set(0);
        loadStamp.set(0);
    }

    void heardLoadStamp(long stamp) {
        if (stamp > loadStamp.get()) {
            loadStamp.accumulateAndGet(stamp, Math::max);
        }
    }

    long loadStamp() {
        return loadStamp.get();
    }

    long lastStamp() {
        return lastStamp.get();
    }

    LeaderClock clock() {
        return clock;
    }
}
