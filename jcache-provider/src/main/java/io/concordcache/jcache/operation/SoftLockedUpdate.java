package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.RequestRejectedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.cache.CacheException;

/** An update under a soft lock: the store refuses loads of its keys until it ends, or for twice {@link #TTL} after its last command. */
final class SoftLockedUpdate extends CacheUpdate {
    static final Duration TTL = Duration.ofSeconds(30);

    private static final Executor RETRY = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);
    private static final long OWNER = UUID.randomUUID().getLeastSignificantBits();
    private static final AtomicLong NUMBERS = new AtomicLong();

    private final LongSupplier nanoTime;
    private final Runnable onFailure;

    /** The keys whose lock was rejected, for example because they are too large. They are only removed. */
    private final Set<Bytes> unlockable = new HashSet<>();

    private LockId id = newId();

    /** When all keys were last locked. A command restarts the TTL only on the shards that it reaches. */
    private long lockedNanos;

    /** Whether a command may have been applied. */
    private boolean mayBeLocked;

    SoftLockedUpdate(CacheClient client, ExpiryEvaluator expiry, LongSupplier nanoTime, Runnable onFailure) {
        super(client, expiry);
        this.nanoTime = nanoTime;
        this.onFailure = onFailure;
    }

    private static LockId newId() {
        return new LockId(OWNER, NUMBERS.incrementAndGet());
    }

    @Override
    int removeKey(Bytes key) {
        Outcome outcome;
        try {
            outcome = begin(false, List.of(key));
        } catch (CacheRejectedException e) {
            unlockable.add(key);
            return removeNow(List.of(key));
        }
        if (!outcome.held()) {
            return lockAll();
        }
        renew();
        return (int) outcome.beforeVersion();
    }

    @Override
    int removeAll() {
        return lockAll();
    }

    @Override
    public void renew() {
        if (mayBeLocked && nanoTime.getAsLong() - lockedNanos > TTL.toNanos() / 3) {
            var unused = lockAll();
        }
    }

    /** Locks all that was removed. The first chunk of a whole cache carries its lock, and a second sweep finds what was loaded before that. */
    private int lockAll() {
        long started = nanoTime.getAsLong();
        int removed = wholeCache
                ? sweep(this::lock)
                : lock(keys.stream()
                        .filter(key -> !kept.contains(key) && !unlockable.contains(key))
                        .toList());
        if (wholeCache) {
            removed += (removed == 0 ? lock(List.of()) : 0) + sweep(this::lock);
        }
        lockedNanos = started;
        return removed;
    }

    private int lock(List<Bytes> some) {
        Outcome outcome = begin(wholeCache, some);
        if (!outcome.held()) {
            id = newId(); // that of an expired lock cannot be used again
            outcome = begin(wholeCache, some);
        }
        return (int) outcome.beforeVersion();
    }

    private Outcome begin(boolean isWhole, List<Bytes> some) {
        boolean wasLocked = mayBeLocked;
        if (!wasLocked) {
            lockedNanos = nanoTime.getAsLong();
        }
        mayBeLocked = true;
        try {
            return client.requireCache(
                    client.execute(new Command.BeginUpdate(client.cacheId(), id, TTL.toMillis(), isWhole, some)));
        } catch (CacheException e) {
            mayBeLocked = wasLocked || !(e instanceof CacheUnavailableException);
            onFailure.run();
            throw e;
        }
    }

    @Override
    Condition unchangedSince(Bytes key, long stamp) {
        return new Condition.AbsentUnderSoftLock(stamp, id);
    }

    @Override
    public int end(Map<Bytes, Fill> fills, Consumer<CacheRejectedException> onRejection) {
        try {
            if (wholeCache) {
                renew(); // so that no load is stored behind the sweep
                var unused = sweep(this::removeNow);
            }
            try {
                return unlock(fills);
            } catch (CacheRejectedException e) {
                return storeEach(fills, onRejection) + unlock(Map.of());
            }
        } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
            if (mayBeLocked) {
                kept.addAll(keys);
                unlockLater(endCommand(Map.of()), nanoTime.getAsLong() + TTL.toNanos());
            }
            throw e;
        }
    }

    private int unlock(Map<Bytes, Fill> fills) {
        return (int) client.requireCache(client.execute(endCommand(fills))).beforeVersion();
    }

    private Command endCommand(Map<Bytes, Fill> fills) {
        Map<Bytes, Command.Write> writes = new LinkedHashMap<>();
        keys.forEach(key -> writes.put(
                key,
                write(
                        key,
                        Condition.ANY,
                        kept.contains(key) ? new Mutation.Touch(Expiry.UNCHANGED) : Mutation.REMOVE)));
        fills.forEach((key, fill) -> writes.put(key, put(key, fill)));
        return new Command.EndUpdate(client.cacheId(), id, wholeCache, List.copyOf(writes.values()));
    }

    /** Lets hits resume soon after a failover. The caller defers the removals, so the entries are left unchanged. */
    private void unlockLater(Command unlock, long deadlineNanos) {
        var unused = CompletableFuture.completedFuture(unlock)
                .thenComposeAsync(client.store()::submit, RETRY)
                .whenComplete((outcomes, failure) -> {
                    if (failure != null
                            && !(Causes.of(failure) instanceof RequestRejectedException)
                            && nanoTime.getAsLong() - deadlineNanos < 0) {
                        unlockLater(unlock, deadlineNanos);
                    }
                });
    }
}
