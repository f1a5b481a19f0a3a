package io.concordcache.raft.client;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads from a member, and tracks the highest log index and timestamps that this client has seen. Thread-safe. */
final class RemoteReader {
    private final ServerPool servers;
    private final Duration operationTimeout;
    private final LeaderClock clock = new LeaderClock(System::currentTimeMillis, System::nanoTime);
    /** The highest log index that this client has seen. */
    private final AtomicLong newest = new AtomicLong();
    /** The highest version of any entry that was read. */
    private final AtomicLong lastStamp = new AtomicLong();

    /** The highest load timestamp that a member of this cluster has sent. */
    private final AtomicLong loadStamp = new AtomicLong();

    RemoteReader(ServerPool servers, Duration operationTimeout) {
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
        long began = System.nanoTime();
        Duration left = timeout;
        while (true) {
            long generation = servers.logGeneration();
            Response response = servers.read(new Request.Read(cacheId, keys, level, minIndex(level)), level, left);
            if (!(response instanceof Response.Entries entries)
                    || entries.entries().size() != keys.size()) {
                throw new StoreUnavailableException("not read: unexpected response " + response);
            }
            if (servers.runIfSameLog(generation, () -> recordResponse(entries))) {
                return entries;
            }
            left = timeout.minusNanos(System.nanoTime() - began);
        }
    }

    /** Records the log index, the leader's time and the timestamps of a response. */
    void recordResponse(Response.Entries entries) {
        recordIndex(entries.upTo());
        clock.observed(entries.nowMillis());
        recordLoadStamp(entries.loadStamp());
        for (Entry entry : entries.entries()) {
            if (entry != null && entry.version() > lastStamp.get()) {
                lastStamp.accumulateAndGet(entry.version(), Math::max);
            }
        }
    }

    /** Records a response, and returns its content; null if it is not that of a successful read. */
    @Nullable
    ReadResult resultOf(@Nullable Response response) {
        if (response instanceof Response.ConditionalEntries found) {
            recordResponse(found.entries());
            return new ReadResult(found.entries().entries(), found.cacheable(), true);
        } else if (response instanceof Response.LeasedEntries found) {
            recordResponse(found.entries());
            return new ReadResult(found.entries().entries(), found.cacheable(), false);
        } else if (response instanceof Response.Entries found) {
            recordResponse(found);
            return new ReadResult(
                    found.entries(), Collections.nCopies(found.entries().size(), false), false);
        }
        return null;
    }

    /** Records that the client has seen the log up to this index. */
    void recordIndex(long index) {
        if (index > newest.get()) {
            newest.accumulateAndGet(index, Math::max);
        }
    }

    long seenIndex() {
        return newest.get();
    }

    /** Forgets the session's position, because a new cluster has replaced the old one. */
    void reset() {
        newest.set(0);
        lastStamp.set(0);
        loadStamp.set(0);
    }

    void recordLoadStamp(long stamp) {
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
