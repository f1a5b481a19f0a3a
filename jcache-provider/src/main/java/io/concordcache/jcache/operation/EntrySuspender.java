package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Suspension;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Begins and ends the {@link Suspension} of locked entries, which replaces their expiry times while a cache writer runs. Thread-safe; blocks.
 */
final class EntrySuspender {
    /** The only condition under which a touch of an entry keeps the key's lock. Nothing is later than this timestamp. */
    private static final Condition KEEPING_THE_LOCK = new Condition.UnwrittenSince(Long.MAX_VALUE - 1);

    /** How much earlier a resumed entry expires until {@link #restoreExpiryTime} takes effect. */
    private static final long MARGIN_MILLIS = 1_000;

    private final CacheClient client;
    private final ExpiryEvaluator expiry;

    EntrySuspender(CacheClient client, ExpiryEvaluator expiry) {
        this.client = client;
        this.expiry = expiry;
    }

    /** Hides the entries from all readers. Evicts those that a soft lock keeps from being suspended. */
    void suspend(Collection<LockedKey> keys, long lockMillis) {
        List<LockedKey> present = keys.stream().filter(LockedKey::hasEntry).toList();
        Mutation mark = new Mutation.Touch(Suspension.ttl(lockMillis));
        List<Outcome> outcomes = client.writeAll(
                present.stream().map(key -> write(key, KEEPING_THE_LOCK, mark)).toList());
        evict(IntStream.range(0, present.size())
                .filter(i -> !outcomes.get(i).held())
                .mapToObj(present::get)
                .toList());
    }

    /** Drops the entries without an event, refuses the loads that are in flight, and releases the locks. */
    void discard(Collection<LockedKey> keys) {
        evict(keys.stream().filter(LockedKey::hasEntry).toList());
        var _ = client.writeAll(keys.stream()
                .map(key -> write(key, Condition.ANY, Mutation.REMOVE))
                .toList());
    }

    private void evict(List<LockedKey> keys) {
        var _ = client.writeAll(keys.stream()
                .map(key -> new Command.Write(client.cacheId(), key.key(), Condition.ANY, Mutation.EVICT))
                .toList());
    }

    /** Shows the entries again, unchanged. Releases the locks of those that still exist. */
    void resume(Collection<LockedKey> keys) {
        List<LockedKey> present = keys.stream().filter(LockedKey::hasEntry).toList();
        var _ = client.writeAll(present.stream()
                .map(key -> write(key, new Condition.VersionIs(key.version()), new Mutation.Touch(remainingTtl(key))))
                .toList());
        present.forEach(key -> restoreExpiryTime(key, key.version()));
    }

    /** Returns whether this is an update that leaves the expiry time unchanged, and so would inherit the suspension. */
    boolean keepsExpiryTime(LockedKey key, Mutation change) {
        if (!key.hasEntry() || !(change instanceof Mutation.Put put)) {
            return false;
        }
        ExpiryRule rule = expiry.currentRule();
        Expiry ttl = rule != null && put.expiry().equals(Expiry.BY_RULE) ? rule.onUpdate() : put.expiry();
        return ttl.equals(Expiry.UNCHANGED);
    }

    /** Returns the change with a TTL that ends the suspension. If the entry would have expired meanwhile, that is the TTL of a new one. */
    Mutation resuming(LockedKey key, Mutation change) {
        if (!keepsExpiryTime(key, change) || !(change instanceof Mutation.Put put)) {
            return change;
        }
        Expiry remaining = remainingTtl(key);
        return new Mutation.Put(
                put.value(), remaining.millis() == 0 ? expiry.forRefresh() : remaining, put.onCreation());
    }

    /** A TTL counts from when the store applies it, so it is too short by a margin; otherwise each update would add its latency. */
    private Expiry remainingTtl(LockedKey key) {
        if (key.expiresAtMillis() == Expiry.NEVER) {
            return Expiry.ETERNAL;
        }
        long left = Math.max(0, key.expiresAtMillis() - client.nowMillis());
        return Expiry.after(left - Math.min(left / 2, MARGIN_MILLIS));
    }

    /** Gives a resumed entry its exact expiry time, without waiting. An extension for a read at the epoch states an absolute time. */
    void restoreExpiryTime(LockedKey key, long version) {
        if (key.expiresAtMillis() != Expiry.NEVER) {
            Mutation extend = new Mutation.Extend(Expiry.after(key.expiresAtMillis()), Long.MAX_VALUE, 0);
            var _ = client.send(
                    new Command.Write(client.cacheId(), key.key(), new Condition.VersionIs(version), extend));
        }
    }

    private Command.Write write(LockedKey key, Condition when, Mutation then) {
        return new Command.Write(client.cacheId(), key.key(), when, then, Returning.NOTHING, key.token());
    }
}
