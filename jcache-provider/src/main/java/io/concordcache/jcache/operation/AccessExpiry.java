package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.log.Causes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Changes the deadlines of the entries that one cache instance reads. Thread-safe.
 *
 * <p>A far deadline is left to the {@link ExtensionBatcher}. A near one is also touched at once, which makes near caches reread it. A custom
 * policy always touches, because only a current deadline shows whether its next TTL is a shorter one.
 */
public final class AccessExpiry {
    /** A deadline is near within this time, or half the TTL if that is less. Longer than a failover. */
    private static final long NEAR_MILLIS = 30_000;

    /** A read does not fail with its extension, nor wait for a failover. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Touching(CountDownLatch done, long awaitedUntilNanos) {}

    private final CacheClient client;
    private final ExpiryEvaluator expiry;
    private final ExtensionBatcher batcher;

    /** In-flight touches, so that concurrent reads share one message. */
    private final Map<Bytes, Touching> touching = new ConcurrentHashMap<>();

    /** @param executor runs the background work, which may block */
    public AccessExpiry(CacheClient client, ExpiryEvaluator expiry, Executor executor) {
        this.client = client;
        this.expiry = expiry;
        this.batcher = new ExtensionBatcher(client, expiry, executor, System::nanoTime);
        if (expiry.expiresOnAccess() && expiry.currentRule() != null) {
            batcher.checkLevel();
        }
    }

    /** Applies the access expiry to an entry that was read. Blocks only if that shortens the TTL. */
    void record(Bytes key, long version, long deadlineMillis) {
        if (!expiry.expiresOnAccess()) {
            return;
        }
        Expiry ttl = expiry.forAccess();
        if (ttl.equals(Expiry.UNCHANGED)) {
            return;
        }
        long leftMillis = deadlineMillis - client.nowMillis();
        // This node's clock lags a little, so a deadline that was just set seems too late.
        if (leftMillis - ExtensionBatcher.delayMillis(ttl) > ttl.millis() || ttl.millis() == 0) {
            shorten(key, version, ttl);
            return;
        }
        boolean isNear = leftMillis < Math.min(NEAR_MILLIS, ttl.millis() / 2);
        // An eternal deadline may stand for an unknown one.
        boolean isDeferred = deadlineMillis != Expiry.NEVER && batcher.offer(key, version, deadlineMillis);
        if (isNear || !isDeferred) {
            Touching touch = new Touching(new CountDownLatch(1), System.nanoTime() + (isNear ? MAX_WAIT_NANOS : 0));
            if (touching.putIfAbsent(key, touch) == null) {
                var unused = send(key, version, ttl).whenComplete((outcomes, failure) -> {
                    touching.remove(key);
                    touch.done.countDown();
                });
            }
        }
    }

    private Command.Write touch(Bytes key, long version, Expiry sent) {
        return new Command.Write(client.cacheId(), key, new Condition.VersionIs(version), new Mutation.Touch(sent));
    }

    private void shorten(Bytes key, long version, Expiry ttl) {
        Expiry sent = expiry.toSend(ttl);
        try {
            var unused = client.write(touch(key, version, sent));
        } catch (CacheRejectedException e) {
            if (!expiry.fallBackToRule(sent, e.getCause())) {
                throw e;
            }
            shorten(key, version, ttl);
        }
    }

    private CompletableFuture<List<Outcome>> send(Bytes key, long version, Expiry ttl) {
        Expiry sent = expiry.toSend(ttl);
        return client.send(touch(key, version, sent))
                .exceptionallyCompose(failure -> expiry.fallBackToRule(sent, Causes.of(failure))
                        ? send(key, version, ttl)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Waits for the extension of a key whose deadline was near. */
    void awaitIfUrgent(Bytes key) {
        Touching touch = touching.isEmpty() ? null : touching.get(key);
        if (touch != null) {
            await(touch.done, touch.awaitedUntilNanos - System.nanoTime());
        }
    }

    private static void await(CountDownLatch done, long nanos) {
        try {
            var unused = done.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Drops the deferred extension of a key, before a write that sets its TTL. */
    void discard(Bytes key) {
        batcher.discard(key);
    }

    /** Returns the entry as it will be after this instance's extension. A near cache may have an earlier deadline. */
    @Nullable
    Entry peek(Bytes key) {
        ExpiryRule rule = expiry.currentRule();
        if (rule == null || !expiry.expiresOnAccess()) {
            return client.get(key, null);
        }
        Command.Write deferred = batcher.pending(key);
        Entry entry = client.getFromReplica(key);
        return deferred != null && deferred.when().holds(entry)
                ? deferred.then().applyTo(entry, rule, Stamp.next(Stamp.ZERO, client.nowMillis()))
                : entry;
    }

    /** Sends the deferred extensions, and waits for them up to the operation timeout. */
    public void close() {
        CountDownLatch done = new CountDownLatch(1);
        var unused = batcher.close().whenComplete((none, failure) -> done.countDown());
        await(done, client.store().operationTimeout().toNanos());
    }
}
