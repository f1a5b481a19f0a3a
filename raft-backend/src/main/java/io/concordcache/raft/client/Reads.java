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

/** Reads at one member, and what this client has seen of the log by whatever way. Thread-safe. */
final class Reads {
    private final Servers servers;
    private final Duration operationTimeout;
    private final LeaderClock clock = new LeaderClock(System::currentTimeMillis, System::nanoTime);
    /** The newest index of the log that this client has seen anything of. */
    private final AtomicLong newest = new AtomicLong();
    /** The newest version of an entry that was read. */
    private final AtomicLong lastStamp = new AtomicLong();

    /** The newest load stamp that a member of this cluster has sent. */
    private final AtomicLong loadStamp = new AtomicLong();

    Reads(Servers servers, Duration operationTimeout) {
        this.servers = servers;
        this.operationTimeout = operationTimeout;
    }

    /** A session goes on where it was, whichever member answers. */
    long minIndex(ReadLevel level) {
        return level == ReadLevel.SESSION ? seenIndex() : 0;
    }

    /** An entry or null for each key; an answer that has them all. */
    Response.Entries read(long cacheId, List<Bytes> keys, ReadLevel level) {
        return read(cacheId, keys, level, operationTimeout);
    }

    /** As well, in this time. */
    Response.Entries read(long cacheId, List<Bytes> keys, ReadLevel level, Duration timeout) {
        return answered(
                servers.read(new Request.Read(cacheId, keys, level, minIndex(level)), level, timeout), keys.size());
    }

    private Response.Entries answered(Response response, int keys) {
        if (!(response instanceof Response.Entries entries) || entries.entries().size() != keys) {
            throw new StoreUnavailableException("not read: a member answered " + response);
        }
        answered(entries);
        return entries;
    }

    /** Learns from an answer how far the log and its clock are. */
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

    /** The client knows of this index now, and so of all before it. */
    void seen(long index) {
        if (index > newest.get()) {
            newest.accumulateAndGet(index, Math::max);
        }
    }

    long seenIndex() {
        return newest.get();
    }

    /** Sessions need not go on where they were. */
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
