package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.WriteCheck;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A naive reference model of the replicated caches, which {@link CacheMachine} must agree with. It uses sorted maps and
 * linear searches, and tracks only which sessions exist.
 */
final class ReferenceModel {
    record Held(long token, long until) {}

    record Lowest(long version, long until) {}

    static final class Cache {
        final CacheDefinition definition;
        final TreeMap<Bytes, Entry> entries = new TreeMap<>();
        final TreeMap<Bytes, Held> locks = new TreeMap<>();
        final TreeMap<Bytes, Long> written = new TreeMap<>();
        final TreeSet<Bytes> contended = new TreeSet<>();
        final TreeMap<Bytes, Long> writtenPrefixes = new TreeMap<>();
        final TreeMap<Bytes, Lowest> lowest = new TreeMap<>();
        long floor;

        Cache(CacheDefinition definition) {
            this.definition = definition;
        }
    }

    record Soft(long until, long ttl, Set<Slot> slots, Set<Long> caches, Set<Slot> prefixes) {}

    final TreeMap<Long, Cache> caches = new TreeMap<>();
    private final TreeMap<LockId, Soft> soft = new TreeMap<>();
    private final TreeMap<LockId, Long> ended = new TreeMap<>();
    /** The time of each client's last write, in milliseconds. */
    private final TreeMap<ClientId, Long> clients = new TreeMap<>();

    long last;
    private int level = 1;
    private List<Change> changes = new ArrayList<>();

    Applied apply(LogEntry entry) {
        changes = new ArrayList<>();
        last = Math.max(last + 1, Math.max(0, entry.leaderMillis()) << 20);
        endSoftLocks();
        caches.forEach(this::expire);
        clients.values().removeIf(used -> used + 3_600_000 <= now());
        if (!entry.client().equals(ClientId.NONE) && clients.replace(entry.client(), now()) == null) {
            return new Applied(Applied.Result.CLIENT_UNKNOWN, List.of(), changes);
        }
        List<List<Outcome>> outcomes = new ArrayList<>();
        for (Command command : entry.commands()) {
            last = Math.max(last + 1, Math.max(0, entry.leaderMillis()) << 20);
            outcomes.add(one(command));
        }
        return new Applied(Applied.Result.APPLIED, outcomes, changes);
    }

    private long now() {
        return last >> 20;
    }

    private void expire(long id, Cache cache) {
        cache.entries.entrySet().stream()
                .filter(of -> of.getValue().expiresAtMillis() <= now())
                .sorted(Map.Entry.<Bytes, Entry>comparingByValue(
                                (a, b) -> Long.compare(a.expiresAtMillis(), b.expiresAtMillis()))
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::copyOf)
                .toList()
                .forEach(of -> {
                    cache.entries.remove(of.getKey());
                    changes.add(new Change(Change.Kind.EXPIRED, id, of.getKey(), of.getValue(), null, last));
                });
    }

    private static Outcome outcome(Outcome.Status status) {
        return new Outcome(status, 0, null, 0);
    }

    private List<Outcome> one(Command command) {
        if (command instanceof Command.Write write) {
            Cache cache = caches.get(write.cacheId());
            return List.of(cache == null ? outcome(Outcome.Status.NO_CACHE) : write(cache, write));
        }
        if (command instanceof Command.Batch batch) {
            Cache cache = caches.get(batch.cacheId());
            List<Outcome> all = new ArrayList<>();
            for (Command.Write write : batch.writes()) {
                if (cache == null) {
                    all.add(outcome(Outcome.Status.NO_CACHE));
                } else if (batch.writes().stream().anyMatch(any -> locked(cache, any))) {
                    all.add(outcome(Outcome.Status.LOCKED));
                } else {
                    all.add(write(cache, write));
                }
            }
            return all;
        }
        if (command instanceof Command.Clear clear) {
            Cache cache = caches.get(clear.cacheId());
            if (cache == null) {
                return List.of(outcome(Outcome.Status.NO_CACHE));
            }
            clear(clear.cacheId(), cache);
            return List.of(outcome(Outcome.Status.HELD));
        }
        if (command instanceof ControlCommand.CreateCache create) {
            for (Map.Entry<Long, Cache> of : caches.entrySet()) {
                if (of.getValue().definition.name().equals(create.definition().name())) {
                    return List.of(new Outcome(Outcome.Status.FAILED, of.getKey(), null, of.getKey()));
                }
            }
            caches.put(last, new Cache(create.definition()));
            caches.get(last).floor = last;
            return List.of(new Outcome(Outcome.Status.HELD, 0, null, last));
        }
        if (command instanceof ControlCommand.DestroyCache destroy) {
            if (caches.remove(destroy.cacheId()) == null) {
                return List.of(outcome(Outcome.Status.NO_CACHE));
            }
            changes.add(new Change(Change.Kind.DESTROYED, destroy.cacheId(), Bytes.EMPTY, null, null, last));
            return List.of(new Outcome(Outcome.Status.HELD, destroy.cacheId(), null, 0));
        }
        if (command instanceof ControlCommand.Register) {
            clients.put(new ClientId(0, last), now());
            return List.of(new Outcome(Outcome.Status.HELD, 0, null, last));
        }
        if (command instanceof ControlCommand.SetLevel set) {
            boolean raises = set.target() > level;
            level = Math.max(level, set.target());
            return List.of(outcome(raises ? Outcome.Status.HELD : Outcome.Status.FAILED));
        }
        if (command instanceof ControlCommand.Tick) {
            return List.of(level < 3 ? outcome(Outcome.Status.HELD) : stamped(Outcome.Status.HELD));
        }
        if (command instanceof Command.LockKey lock) {
            Cache cache = caches.get(lock.cacheId());
            return List.of(cache == null ? outcome(Outcome.Status.NO_CACHE) : lock(cache, lock));
        }
        if (command instanceof ControlCommand.RenewLease) {
            return List.of(outcome(Outcome.Status.HELD));
        }
        if (command instanceof Command.UnlockKey unlock) {
            Cache cache = caches.get(unlock.cacheId());
            if (cache == null) {
                return List.of(outcome(Outcome.Status.NO_CACHE));
            }
            Held held = cache.locks.get(unlock.key());
            boolean mine = held != null && held.token() == unlock.lock() && held.until() > now();
            if (mine) {
                cache.locks.remove(unlock.key());
            }
            return List.of(outcome(mine ? Outcome.Status.HELD : Outcome.Status.FAILED));
        }
        if (command instanceof SoftLockCommand.SoftLock lock) {
            return List.of(softLock(lock));
        }
        if (command instanceof SoftLockCommand.SoftUnlock unlock) {
            return List.of(softUnlock(unlock));
        }
        if (command instanceof LoadCommand.PutFromLoad put) {
            Cache cache = caches.get(put.slot().cacheId());
            return List.of(cache == null ? outcome(Outcome.Status.NO_CACHE) : putFromLoad(cache, put));
        }
        if (command instanceof LoadCommand.Invalidate invalidate) {
            Cache cache = caches.get(invalidate.slot().cacheId());
            if (cache == null) {
                return List.of(outcome(Outcome.Status.NO_CACHE));
            }
            Bytes key = invalidate.slot().key();
            if (holders(invalidate.slot()) > 0) {
                cache.contended.add(key);
            }
            cache.written.merge(key, last, Math::max);
            cache.lowest.remove(key);
            remove(invalidate.slot());
            return List.of(stamped(Outcome.Status.HELD));
        }
        throw new AssertionError("the model does not know " + command);
    }

    private Outcome stamped(Outcome.Status status) {
        return new Outcome(status, 0, null, last);
    }

    private void clear(long id, Cache cache) {
        cache.entries.clear();
        cache.lowest.clear();
        if (level < 2) {
            cache.locks.clear();
        }
        soft.values()
                .forEach(lock -> lock.slots().forEach(slot -> {
                    if (slot.cacheId() == id) {
                        cache.contended.add(slot.key());
                    }
                }));
        cache.floor = Math.max(cache.floor, last);
        changes.add(new Change(Change.Kind.CLEARED, id, Bytes.EMPTY, null, null, last));
    }

    private long holders(Slot slot) {
        return soft.values().stream()
                .filter(lock -> lock.slots().contains(slot))
                .count();
    }

    private static boolean covers(Slot prefix, Slot slot) {
        return prefix.cacheId() == slot.cacheId()
                && slot.key().toString().startsWith(prefix.key().toString());
    }

    /** Returns whether the slot is held with its cache or with a prefix. */
    private boolean isCovered(Slot slot) {
        return soft.values().stream()
                .anyMatch(lock -> lock.caches().contains(slot.cacheId())
                        || lock.prefixes().stream().anyMatch(prefix -> covers(prefix, slot)));
    }

    private long lastWrite(Slot slot) {
        Cache cache = caches.get(slot.cacheId());
        return cache.writtenPrefixes.entrySet().stream()
                .filter(of -> covers(new Slot(slot.cacheId(), of.getKey()), slot))
                .mapToLong(Map.Entry::getValue)
                .reduce(Math.max(cache.written.getOrDefault(slot.key(), 0L), cache.floor), Math::max);
    }

    /** For a prefix, tries all keys and prefixes that were ever locked or written. */
    private boolean fails(Soft own, WriteCheck check) {
        long id = check.slot().cacheId();
        List<Slot> tried = new ArrayList<>(List.of(check.slot()));
        if (check.isPrefix()) {
            soft.values().forEach(lock -> tried.addAll(lock.slots()));
            soft.values().forEach(lock -> tried.addAll(lock.prefixes()));
            caches.get(id).written.keySet().forEach(key -> tried.add(new Slot(id, key)));
            caches.get(id).writtenPrefixes.keySet().forEach(key -> tried.add(new Slot(id, key)));
        }
        return tried.stream()
                .filter(slot -> covers(check.slot(), slot))
                .anyMatch(slot -> holders(slot) > (own != null && own.slots().contains(slot) ? 1 : 0)
                        || isCovered(slot)
                        || check.since() <= lastWrite(slot));
    }

    private void lockPrefix(Soft holder, PrefixLock lock) {
        Slot prefix = new Slot(lock.cacheId(), lock.prefix());
        Cache cache = caches.get(lock.cacheId());
        holder.prefixes().add(prefix);
        cache.lowest.keySet().removeIf(key -> lock.since() == 0 && covers(prefix, new Slot(lock.cacheId(), key)));
        soft.values().stream()
                .flatMap(each -> each.slots().stream())
                .filter(slot -> covers(prefix, slot))
                .forEach(slot -> cache.contended.add(slot.key()));
        new TreeMap<>(cache.entries).forEach((key, entry) -> {
            Slot slot = new Slot(lock.cacheId(), key);
            boolean hasSuffix = lock.suffixes().stream().map(Bytes::toString).anyMatch(key.toString()::endsWith);
            if (covers(prefix, slot) && (hasSuffix || entry.version() >= lock.since())) {
                remove(slot);
            }
        });
    }

    private Outcome softLock(SoftLockCommand.SoftLock lock) {
        if (ended.containsKey(lock.id())) {
            return stamped(Outcome.Status.FAILED);
        }
        boolean known = lock.caches().stream().allMatch(caches::containsKey)
                && lock.prefixes().stream().allMatch(prefix -> caches.containsKey(prefix.cacheId()))
                && lock.checks().stream()
                        .allMatch(check -> caches.containsKey(check.slot().cacheId()))
                && lock.slots().stream().allMatch(slot -> caches.containsKey(slot.cacheId()));
        if (!known) {
            return outcome(Outcome.Status.NO_CACHE);
        }
        BitSet failed = new BitSet();
        for (int i = 0; i < lock.checks().size(); i++) {
            failed.set(i, fails(soft.get(lock.id()), lock.checks().get(i)));
        }
        Soft before = soft.getOrDefault(lock.id(), new Soft(0, 0, Set.of(), Set.of(), Set.of()));
        Soft now = new Soft(
                plus(lock.ttlMillis()),
                lock.ttlMillis(),
                new TreeSet<>(before.slots()),
                new TreeSet<>(before.caches()),
                new TreeSet<>(before.prefixes()));
        for (Slot slot : lock.slots()) {
            if (!now.slots().contains(slot)) {
                if (holders(slot) > 0 || isCovered(slot)) {
                    caches.get(slot.cacheId()).contended.add(slot.key());
                }
                now.slots().add(slot);
                remove(slot);
            }
        }
        soft.put(lock.id(), now);
        for (long id : lock.caches()) {
            if (now.caches().add(id)) {
                clear(id, caches.get(id));
            }
        }
        lock.prefixes().forEach(prefix -> lockPrefix(now, prefix));
        return new Outcome(Outcome.Status.HELD, 0, failed.isEmpty() ? null : Bytes.wrap(failed.toByteArray()), last);
    }

    private void remove(Slot slot) {
        Entry before = caches.get(slot.cacheId()).entries.remove(slot.key());
        if (before != null) {
            changes.add(new Change(Change.Kind.REMOVED, slot.cacheId(), slot.key(), before, null, last));
        }
    }

    private Outcome softUnlock(SoftLockCommand.SoftUnlock unlock) {
        Soft lock = soft.get(unlock.id());
        if (lock == null) {
            ended.values().removeIf(until -> until <= now());
            ended.putIfAbsent(unlock.id(), now() + 600_000);
            return stamped(Outcome.Status.FAILED);
        }
        for (Slot slot : lock.slots()) {
            Cache cache = caches.get(slot.cacheId());
            if (cache == null) {
                continue;
            }
            Bytes value = null;
            for (SoftLockCommand.Fill fill : unlock.fills()) {
                value = fill.slot().equals(slot) ? fill.value() : value;
            }
            if (isSure(slot) && value != null) {
                fill(slot, value);
            }
        }
        for (SoftLockCommand.VersionFloor floor : unlock.floors()) {
            Slot slot = floor.slot();
            Cache cache = caches.get(slot.cacheId());
            if (cache != null) {
                cache.lowest.merge(
                        slot.key(),
                        new Lowest(floor.rowVersion(), plus(floor.ttlMillis())),
                        (old, sent) -> lock.slots().contains(slot) && isSure(slot)
                                ? sent
                                : new Lowest(
                                        Math.max(old.version(), sent.version()), Math.max(old.until(), sent.until())));
            }
        }
        soft.remove(unlock.id());
        release(lock, last);
        for (Slot mark : unlock.marks()) {
            Cache cache = caches.get(mark.cacheId());
            if (cache != null && holders(mark) == 0 && !isCovered(mark) && last >= lastWrite(mark)) {
                fill(mark, Bytes.EMPTY);
            }
        }
        return stamped(Outcome.Status.HELD);
    }

    private boolean isSure(Slot slot) {
        return holders(slot) == 1
                && !caches.get(slot.cacheId()).contended.contains(slot.key())
                && last > lastWrite(slot);
    }

    private void release(Soft lock, long written) {
        for (Slot prefix : lock.prefixes()) {
            Cache cache = caches.get(prefix.cacheId());
            if (cache != null) {
                cache.writtenPrefixes.merge(prefix.key(), written, Math::max);
            }
        }
        for (Slot slot : lock.slots()) {
            Cache cache = caches.get(slot.cacheId());
            if (cache != null) {
                cache.written.merge(slot.key(), written, Math::max);
                if (holders(slot) == 0) {
                    cache.contended.remove(slot.key());
                } else {
                    cache.contended.add(slot.key());
                }
            }
        }
        for (long id : lock.caches()) {
            Cache cache = caches.get(id);
            if (cache != null) {
                cache.floor = Math.max(cache.floor, written);
            }
        }
    }

    private void endSoftLocks() {
        soft.entrySet().stream()
                .filter(of -> of.getValue().until() <= now())
                .sorted(Map.Entry.<LockId, Soft>comparingByValue((a, b) -> Long.compare(a.until(), b.until()))
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::copyOf)
                .toList()
                .forEach(of -> {
                    soft.remove(of.getKey());
                    ended.values().removeIf(until -> until <= now());
                    ended.putIfAbsent(of.getKey(), now() + 600_000);
                    release(of.getValue(), Math.max(last + 1, plus(of.getValue().ttl()) << 20));
                });
    }

    private Outcome putFromLoad(Cache cache, LoadCommand.PutFromLoad put) {
        Slot slot = put.slot();
        if (holders(slot) > 0 || isCovered(slot)) {
            return stamped(Outcome.Status.LOCKED);
        }
        if (put.began() <= lastWrite(slot)) {
            return stamped(Outcome.Status.FAILED);
        }
        Entry before = cache.entries.get(slot.key());
        Lowest lowest = cache.lowest.get(slot.key());
        boolean applies = lowest != null && (before != null || lowest.until() > now());
        if (!put.isVersioned()) {
            cache.lowest.compute(slot.key(), (key, same) -> applies ? same : null);
        } else if (applies && put.rowVersion() < lowest.version()) {
            return stamped(Outcome.Status.FAILED);
        } else if (lowest != null || (before != null && !before.value().equals(put.value()))) {
            cache.lowest.put(slot.key(), new Lowest(put.rowVersion(), applies ? lowest.until() : 0));
        }
        if (before == null
                || before.expiresAtMillis() != Long.MAX_VALUE
                || !before.value().equals(put.value())) {
            fill(slot, put.value());
        }
        boolean reportsValue =
                put.isVersioned() && before != null && !before.value().equals(put.value());
        return new Outcome(
                Outcome.Status.HELD,
                0,
                reportsValue ? before.value() : null,
                stamped(Outcome.Status.HELD).afterVersion());
    }

    private void fill(Slot slot, Bytes value) {
        Command.Write put =
                new Command.Write(slot.cacheId(), slot.key(), Condition.ANY, new Mutation.Put(value, Expiry.BY_RULE));
        Cache cache = caches.get(slot.cacheId());
        Held lock = cache.locks.remove(slot.key());
        write(cache, put);
        if (lock != null) {
            cache.locks.put(slot.key(), lock);
        }
    }

    private Outcome lock(Cache cache, Command.LockKey lock) {
        Held held = cache.locks.get(lock.key());
        if (held != null && held.until() > now()) {
            return outcome(Outcome.Status.LOCKED);
        }
        cache.locks.put(lock.key(), new Held(last, plus(lock.ttlMillis())));
        Entry entry = cache.entries.get(lock.key());
        return entry == null
                ? new Outcome(Outcome.Status.HELD, 0, null, last)
                : new Outcome(Outcome.Status.HELD, entry.version(), entry.value(), last);
    }

    private long plus(long millis) {
        long sum = now() + millis;
        return sum < 0 ? Long.MAX_VALUE : sum;
    }

    private boolean locked(Cache cache, Command.Write write) {
        Held held = cache.locks.get(write.key());
        return held != null
                && held.until() > now()
                && held.token() != write.lock()
                && !write.then().equals(Mutation.EVICT);
    }

    private Outcome write(Cache cache, Command.Write write) {
        if (locked(cache, write)) {
            return outcome(Outcome.Status.LOCKED);
        }
        Entry before = cache.entries.get(write.key());
        long version = before == null ? 0 : before.version();
        Bytes value = before != null && write.returning() == Command.Returning.VALUE_BEFORE ? before.value() : null;
        Condition when = write.when();
        boolean holds = when.equals(Condition.ANY)
                || when.equals(Condition.ABSENT) && before == null
                || when.equals(Condition.PRESENT) && before != null
                || before != null && when.equals(new Condition.VersionIs(before.version()));
        if (!holds) {
            return new Outcome(Outcome.Status.FAILED, version, value, version);
        }
        if (write.lock() != 0) {
            cache.locks.remove(write.key());
        }
        Entry after = after(cache, write, before);
        if (after == null) {
            cache.entries.remove(write.key());
        } else {
            cache.entries.put(write.key(), after);
        }
        if (before != null && after == null && write.then() instanceof Mutation.Put put) {
            Entry ended = Entry.of(put.value(), last, now());
            changes.add(new Change(Change.Kind.UPDATED, write.cacheId(), write.key(), before, ended, last));
            changes.add(new Change(Change.Kind.EXPIRED, write.cacheId(), write.key(), ended, null, last));
        } else if (before != null || after != null) {
            changes.add(
                    new Change(kind(write.then(), before, after), write.cacheId(), write.key(), before, after, last));
        }
        return new Outcome(Outcome.Status.HELD, version, value, after == null ? 0 : after.version());
    }

    private Entry after(Cache cache, Command.Write write, Entry before) {
        ExpiryRule rule = cache.definition.expiry();
        if (write.then() instanceof Mutation.Put put) {
            long deadline = deadline(put.expiry(), before == null ? rule.onCreation() : rule.onUpdate(), before);
            return deadline <= now() ? null : Entry.of(put.value(), last, deadline);
        }
        if (write.then() instanceof Mutation.Touch touch && before != null) {
            long deadline = deadline(touch.expiry(), rule.onAccess(), before);
            return deadline <= now() ? null : Entry.of(before.value(), before.version(), deadline);
        }
        return null;
    }

    private long deadline(Expiry asked, Expiry ruled, Entry before) {
        Expiry expiry = asked.equals(Expiry.BY_RULE) ? ruled : asked;
        if (expiry.equals(Expiry.UNCHANGED)) {
            return before == null ? Long.MAX_VALUE : before.expiresAtMillis();
        }
        return plus(expiry.millis());
    }

    private static Change.Kind kind(Mutation then, Entry before, Entry after) {
        if (then instanceof Mutation.Remove) {
            return Change.Kind.REMOVED;
        }
        if (then instanceof Mutation.Evict) {
            return Change.Kind.EVICTED;
        }
        if (after == null) {
            return Change.Kind.EXPIRED;
        }
        if (then instanceof Mutation.Touch) {
            return Change.Kind.TOUCHED;
        }
        return before == null ? Change.Kind.CREATED : Change.Kind.UPDATED;
    }
}
