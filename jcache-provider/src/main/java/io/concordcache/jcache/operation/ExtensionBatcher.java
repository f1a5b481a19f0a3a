package io.concordcache.jcache.operation;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Collects the last read of each key of one cache, and sends them in the background as batches of {@link Mutation.Extend}. Retries until
 * the entry would have expired anyway. Thread-safe; does not block.
 */
final class ExtensionBatcher {
    private static final long MAX_DELAY_MILLIS = 1_000;
    private static final long MAX_PENDING_BYTES = 8 << 20;

    /** Fits into the smallest log entry, because a chunked command would invalidate all near caches. */
    private static final long MAX_BATCH_BYTES = 60 << 10;

    /** The approximate heap size of a read without its key, which exceeds its encoded size. */
    private static final int READ_BYTES = 128;

    private static final class Read {
        final ExpiryRule rule;
        final long version;
        final long deadlineMillis;
        final long atMillis;
        volatile boolean isInFlight;

        Read(ExpiryRule rule, long version, long deadlineMillis, long atMillis) {
            this.rule = rule;
            this.version = version;
            this.deadlineMillis = deadlineMillis;
            this.atMillis = atMillis;
        }

        boolean covers(long otherVersion, long otherDeadlineMillis, long millis) {
            return version > otherVersion
                    || (version == otherVersion && deadlineMillis == otherDeadlineMillis && atMillis >= millis);
        }
    }

    private final CacheClient client;
    private final ExpiryEvaluator expiry;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private final Map<Bytes, Read> reads = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isDraining = new AtomicBoolean();
    private final RateLimitedLogger refusals =
            new RateLimitedLogger(LoggerFactory.getLogger(ExtensionBatcher.class), 1, Duration.ofMinutes(1));
    private volatile boolean isClosed;

    ExtensionBatcher(CacheClient client, ExpiryEvaluator expiry, Executor executor, LongSupplier nanoTime) {
        this.client = client;
        this.expiry = expiry;
        this.executor = executor;
        this.nanoTime = nanoTime;
    }

    /** Returns how long an extension by this TTL is deferred. */
    static long delayMillis(Expiry ttl) {
        return Math.min(MAX_DELAY_MILLIS, ttl.millis() / 100);
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    private static long sizeOf(Bytes key) {
        return (long) READ_BYTES + key.length();
    }

    /** Does nothing once the executor has shut down. */
    private void runAfter(long millis, Runnable task) {
        var _ = CompletableFuture.runAsync(
                task, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor));
    }

    /** Defers the extension for a read. Returns false under a custom policy, or if too many are pending. */
    boolean offer(Bytes key, long version, long deadlineMillis) {
        ExpiryRule rule = expiry.currentRule();
        if (rule == null || isClosed) {
            return false;
        }
        long now = millis() + 1; // rounded up, so that no entry expires early
        Read last = reads.get(key);
        if (last != null && last.covers(version, deadlineMillis, now)) {
            return true;
        }
        if (last == null && bytes.get() >= MAX_PENDING_BYTES) {
            return false;
        }
        reads.compute(key, (same, known) -> {
            if (known == null) {
                bytes.addAndGet(sizeOf(key));
            }
            return known != null && known.covers(version, deadlineMillis, now)
                    ? known
                    : new Read(rule, version, deadlineMillis, now);
        });
        flushAfter(delayMillis(rule.onAccess()));
        if (bytes.get() >= MAX_PENDING_BYTES / 2
                && !client.store().isDegraded()
                && isDraining.compareAndSet(false, true)) {
            runAfter(0, () -> {
                var _ = flush().whenComplete((none, failure) -> isDraining.set(false));
            });
        }
        return true;
    }

    /** Returns the write that is deferred or in flight for a key, or null. */
    Command.@Nullable Write pending(Bytes key) {
        Read read = reads.get(key);
        return read == null ? null : write(key, read);
    }

    void discard(Bytes key) {
        Read read = reads.get(key);
        if (read != null) {
            remove(key, read);
        }
    }

    private void remove(Bytes key, Read read) {
        if (reads.remove(key, read)) {
            bytes.addAndGet(-sizeOf(key));
        }
    }

    private Command.Write write(Bytes key, Read read) {
        long age = Math.max(0, millis() - read.atMillis);
        Condition when = new Condition.VersionIs(read.version);
        if (read.rule.onUpdate().equals(Expiry.UNCHANGED)) { // such an update inherits the extension
            when = new Condition.NotRemoved(
                    read.version, age + client.store().operationTimeout().toMillis());
        }
        Mutation extend = new Mutation.Extend(expiry.toExtendBy(read.rule.onAccess()), age, read.deadlineMillis);
        return new Command.Write(client.cacheId(), key, when, extend);
    }

    private void flushAfter(long millis) {
        if (!isScheduled.get() && !isClosed && isScheduled.compareAndSet(false, true)) {
            runAfter(Math.max(1, millis), () -> {
                isScheduled.set(false);
                var _ = flush();
            });
        }
    }

    /** Does not wait for earlier batches, so that a shard that is down delays no others. */
    CompletableFuture<?> flush() {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        Map<Bytes, Read> batch = new HashMap<>();
        long size = 0;
        long now = millis();
        for (Map.Entry<Bytes, Read> each : reads.entrySet()) {
            Bytes key = each.getKey();
            Read read = each.getValue();
            if (now - read.atMillis >= read.rule.onAccess().millis()) {
                remove(key, read);
            } else if (!read.isInFlight || isClosed) {
                if (!batch.isEmpty() && size + sizeOf(key) > MAX_BATCH_BYTES) {
                    sent.add(send(batch));
                    batch = new HashMap<>();
                    size = 0;
                }
                read.isInFlight = true;
                batch.put(key, read);
                size += sizeOf(key);
            }
        }
        if (!batch.isEmpty()) {
            sent.add(send(batch));
        }
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> send(Map<Bytes, Read> batch) {
        Expiry ttl = batch.values().iterator().next().rule.onAccess();
        Expiry sent = expiry.toExtendBy(ttl);
        List<Command.Write> writes = new ArrayList<>(batch.size());
        batch.forEach((key, read) -> writes.add(write(key, read)));
        return client.send(new Command.Batch(client.cacheId(), writes)).whenComplete((outcomes, failure) -> {
            reportIfRefused(failure);
            if (failure == null
                    || (Causes.of(failure) instanceof RequestRejectedException rejected
                            && !expiry.fallBackToRule(sent, rejected))) {
                batch.forEach(this::remove);
            } else {
                batch.values().forEach(read -> read.isInFlight = false);
                flushAfter(delayMillis(ttl));
            }
        });
    }

    /** Warns of a refused access expiry, which does not fail the read that caused it. */
    void reportIfRefused(@Nullable Throwable failure) {
        if (failure != null
                && Causes.of(failure) instanceof RequestRejectedException rejected
                && rejected.reason() != RequestRejectedException.Reason.NO_SUCH_CACHE) {
            refusals.warn(
                    "entries of cache '{}' may expire too early or too late, because the store refused their access expiry: {}",
                    client.cacheName(),
                    String.valueOf(rejected.getMessage()));
        }
    }

    /** Sends all pending extensions a last time. */
    CompletableFuture<?> close() {
        isClosed = true;
        return flush();
    }
}
