package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.node.ExitHook;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Changes the deadlines of the entries that one cache instance reads. Thread-safe.
 *
 * <p>A far deadline is left to the {@link ExtensionBatcher}. A near one is also touched at once, which makes near caches reread it. A custom
 * policy always touches, because only a current deadline shows whether its next TTL is a shorter one.
 */
public final class AccessExpiry implements ExitHook.Task {
    /** A deadline is near within this time, or half the TTL if that is less. Longer than a failover. */
    private static final long NEAR_MILLIS = 30_000;

    /** A read does not fail with its extension, nor wait for a failover. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Touching(CountDownLatch done, long awaitedUntilNanos) {}

    private final CacheClient client;
    private final ExpiryEvaluator expiry;
    private final ExtensionBatcher batcher;
    private final AtomicBoolean isHooked = new AtomicBoolean();

    /** The TTL that this client was last forbidden to set. It may still extend by it. */
    private volatile @Nullable Expiry forbiddenTtl;

    /** Set once nothing delivers extensions later, so that each read awaits its own. */
    private volatile boolean isFinished;

    /** In-flight touches, so that concurrent reads share one message. */
    private final Map<Bytes, Touching> touching = new ConcurrentHashMap<>();

    /** @param executor runs the background work, which may block */
    public AccessExpiry(CacheClient client, ExpiryEvaluator expiry, Executor executor) {
        this.client = client;
        this.expiry = expiry;

        this.batcher = new ExtensionBatcher(client, expiry, executor, System::nanoTime);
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
            try {
                shorten(key, version, ttl);
            } catch (CacheRejectedException e) {
                // A value that may be read only once must not reach a reader that cannot expire it.
                if (ttl.millis() == 0 || !ExpiryEvaluator.isForbidden(e.getCause())) {
                    throw e;
                }
                batcher.reportIfRefused(e.getCause());
            }
            return;
        }
        if (!isHooked.get() && isHooked.compareAndSet(false, true) && !ExitHook.add(this)) {
            isFinished = true;
        }
        boolean isNear = isFinished || leftMillis < Math.min(NEAR_MILLIS, ttl.millis() / 2);
        // An eternal deadline may stand for an unknown one.
        boolean isDeferred = deadlineMillis != Expiry.NEVER && batcher.offer(key, version, deadlineMillis);
        if (isNear || !isDeferred) {
            Touching touch = new Touching(new CountDownLatch(1), System.nanoTime() + (isNear ? MAX_WAIT_NANOS : 0));
            if (touching.putIfAbsent(key, touch) == null) {
                var _ = send(key, version, ttl).whenComplete((outcomes, failure) -> {
                    batcher.reportIfRefused(failure);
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
            var _ = client.write(touch(key, version, sent));
        } catch (CacheRejectedException e) {
            if (expiry.isEvaluatedLocally() || !expiry.fallBackToRule(sent, e.getCause())) {
                throw e;
            }
            batcher.reportIfRefused(e.getCause());
            shorten(key, version, ttl);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the nested future is composed
    private CompletableFuture<List<Outcome>> send(Bytes key, long version, Expiry ttl) {
        if (ttl.equals(forbiddenTtl)) {
            return extend(key, version, ttl);
        }
        Expiry sent = expiry.toSend(ttl);
        CompletableFuture<List<Outcome>> touched = client.send(touch(key, version, sent));
        return touched.handle((outcomes, failure) -> {
                    boolean isRefused = failure == null
                            ? outcomes.get(0).status() == Outcome.Status.LOCKED
                            : ExpiryEvaluator.isForbidden(Causes.of(failure));
                    if (!isRefused) {
                        return touched;
                    }
                    forbiddenTtl = failure == null ? null : ttl;
                    return extend(key, version, ttl);
                })
                .thenCompose(result -> result);
    }

    /** Unlike a touch, an extension ignores key locks, and needs only the read role. */
    private CompletableFuture<List<Outcome>> extend(Bytes key, long version, Expiry ttl) {
        Expiry sent = expiry.toExtendBy(ttl);
        Mutation extend = new Mutation.Extend(sent, 0, 0);
        return client.send(new Command.Write(client.cacheId(), key, new Condition.VersionIs(version), extend))
                .exceptionallyCompose(failure -> fallBackToRule(sent, failure)
                        ? extend(key, version, ttl)
                        : CompletableFuture.failedFuture(failure));
    }

    private boolean fallBackToRule(Expiry sent, Throwable failure) {
        batcher.reportIfRefused(failure);
        return expiry.fallBackToRule(sent, Causes.of(failure));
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
            var _ = done.await(nanos, TimeUnit.NANOSECONDS);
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
        if (!expiry.expiresOnAccess()) {
            return client.get(key, null);
        }
        Command.Write deferred = batcher.pending(key);
        Entry entry = client.getFromReplica(key);
        if (deferred != null
                && entry != null
                && deferred.when() instanceof Condition.NotRemoved seen
                && seen.version() != entry.version()) { // only the store knows whether the condition holds
            await(completionOf(client.send(deferred)), MAX_WAIT_NANOS);
            return client.getFromReplica(key);
        }
        return rule != null && deferred != null && deferred.when().holds(entry)
                ? deferred.then().applyTo(entry, rule, Stamp.next(Stamp.ZERO, client.nowMillis()))
                : entry;
    }

    private static CountDownLatch completionOf(CompletableFuture<?> future) {
        CountDownLatch done = new CountDownLatch(1);
        var _ = future.whenComplete((result, failure) -> done.countDown());
        return done;
    }

    /** Sends the deferred extensions. The result waits for them and for those in flight, up to the operation timeout from now. */
    @Override
    public Runnable finish() {
        isFinished = true;
        long deadline = System.nanoTime() + client.store().operationTimeout().toNanos();
        List<CountDownLatch> pending = new ArrayList<>(List.of(completionOf(batcher.close())));
        touching.values().forEach(touch -> pending.add(touch.done));
        return () -> pending.forEach(done -> await(done, deadline - System.nanoTime()));
    }

    /** Sends the deferred extensions, and waits for them up to the operation timeout. */
    public void close() {
        isHooked.set(true);
        finish().run();
        ExitHook.remove(this);
    }
}
