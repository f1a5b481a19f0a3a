package io.concordcache.raft.client;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads from a member, and tracks the highest log index and timestamps that this client has seen. Thread-safe.
 *
 * <p>A response is recorded only if the {@link ServerPool#logGeneration} is still that of its request. Otherwise it may come from either log, so
 * the request is repeated.
 */
final class RemoteReader {
    private static final long SLOW_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ServerPool servers;
    private final Duration operationTimeout;
    private final LeaderClock clock = new LeaderClock(System::currentTimeMillis, System::nanoTime);
    /** The highest log index that this client has seen. */
    private final AtomicLong newest = new AtomicLong();
    /** The highest version of any entry that was read. */
    private final AtomicLong lastStamp = new AtomicLong();

    /** The highest load timestamp that a member of this cluster has sent. */
    private final AtomicLong loadStamp = new AtomicLong();

    /** The highest timestamp in any outcome of this client's writes. */
    private final AtomicLong writeStamp = new AtomicLong();

    private volatile long revisionMask = newRevisionMask();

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
        return fromOneLog(
                level,
                timeout,
                (left, check) -> {
                    Request request = new Request.Read(cacheId, keys, level, minIndex(level));
                    Response response = servers.send(request, left, ServerPool.attemptTimeout(left), check);
                    if (response instanceof Response.Entries entries
                            && entries.entries().size() == keys.size()) {
                        return entries;
                    }
                    throw new StoreUnavailableException("not read: unexpected response " + response);
                },
                this::recordResponse);
    }

    /**
     * Makes a read, and repeats it if the log is rolled back meanwhile: it may have the old log's result, or wait for its index.
     *
     * @param read receives the remaining time, and a check to run while it waits
     * @param record records the result; never runs after the reset that would have to undo it
     */
    <T> T fromOneLog(ReadLevel level, Duration timeout, BiFunction<Duration, Runnable, T> read, Consumer<T> record) {
        long began = System.nanoTime();
        Duration left = timeout;
        do {
            long generation = servers.logGeneration();
            try {
                T result = read.apply(left, () -> checkWaiting(level, began, generation));
                if (servers.runIfSameLog(generation, () -> record.accept(result))) {
                    return result;
                }
            } catch (StoreUnavailableException e) {
                if (generation == servers.logGeneration()) {
                    throw e;
                }
            }
            left = timeout.minusNanos(System.nanoTime() - began);
        } while (!left.isNegative());
        throw rolledBack();
    }

    private void checkWaiting(ReadLevel level, long began, long generation) {
        servers.checkAvailable(level, began);
        if (generation != servers.logGeneration()) {
            throw rolledBack();
        }
        if (level == ReadLevel.SESSION && System.nanoTime() - began > SLOW_READ_NANOS) {
            servers.probeAll(); // a member reports a new epoch only with a response
        }
    }

    private static StoreUnavailableException rolledBack() {
        return new StoreUnavailableException("not read: the servers have just lost their newest writes");
    }

    /** Records the log index, the leader's time and the timestamps of a response. */
    private void recordResponse(Response.Entries entries) {
        recordIndex(entries.upTo());
        clock.observed(entries.nowMillis());
        recordLoadStamp(entries.loadStamp());
        for (Entry entry : entries.entries()) {
            if (entry != null && entry.version() > lastStamp.get()) {
                lastStamp.accumulateAndGet(entry.version(), Math::max);
            }
        }
    }

    /** Records a response, and returns its content; null if it is not that of a successful read, or this generation has ended. */
    @Nullable
    ReadResult resultOf(long generation, @Nullable Response response) {
        if (response instanceof Response.ConditionalEntries found && recordRead(generation, found.entries())) {
            return new ReadResult(found.entries().entries(), found.cacheable(), true);
        } else if (response instanceof Response.Entries found && recordRead(generation, found)) {
            return new ReadResult(
                    found.entries(), Collections.nCopies(found.entries().size(), false), false);
        }
        return null;
    }

    private boolean recordRead(long generation, Response.Entries entries) {
        return servers.runIfSameLog(generation, () -> recordResponse(entries));
    }

    /** Records the log index and the timestamps of a write, unless this generation has ended. Returns whether it did. */
    boolean recordWrite(long generation, long index, List<List<Outcome>> outcomes) {
        long stamp = highestStamp(outcomes);
        return servers.runIfSameLog(generation, () -> {
            recordIndex(index);
            writeStamp.accumulateAndGet(stamp, Math::max);
        });
    }

    private static long highestStamp(List<List<Outcome>> outcomes) {
        long highest = Stamp.ZERO;
        for (List<Outcome> ofCommand : outcomes) {
            for (Outcome outcome : ofCommand) {
                highest = Math.max(highest, Math.max(outcome.beforeVersion(), outcome.afterVersion()));
            }
        }
        return highest;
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

    /** Forgets the session's position, the leader's time and the revisions, because the log was rolled back. */
    void reset() {
        newest.set(0);
        lastStamp.set(0);
        loadStamp.set(0);
        writeStamp.set(0);
        clock.followNextObservation();
        revisionMask = newRevisionMask();
    }

    private static long newRevisionMask() {
        return ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
    }

    /** Returns the bits that turn a version into a revision. They change with a rollback, after which versions may be reused. */
    long revisionMask() {
        return revisionMask;
    }

    void recordLoadStamp(long stamp) {
        if (stamp > loadStamp.get()) {
            loadStamp.accumulateAndGet(stamp, Math::max);
        }
    }

    long loadStamp() {
        return Math.max(1, Math.max(loadStamp.get(), writeStamp.get()));
    }

    long lastStamp() {
        return Math.max(lastStamp.get(), writeStamp.get());
    }

    LeaderClock clock() {
        return clock;
    }
}
