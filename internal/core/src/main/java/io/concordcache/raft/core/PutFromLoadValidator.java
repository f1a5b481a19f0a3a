package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps stale loads out of a cache that is backed by a database, by tracking soft-locked keys and the last write of
 * each key. A value is refused if the loading transaction started before the last write of its key.
 *
 * <p>Only the newest {@value #LAST_WRITES} writes of keys and {@value #PREFIX_FLOORS} of prefixes are tracked individually;
 * {@link #floor} covers all older ones, and a clear of the whole cache. Memory is therefore bounded,
 * and forgetting a write can only refuse more loads.
 */
final class PutFromLoadValidator {
    static final int LAST_WRITES = 10_000;
    static final int PREFIX_FLOORS = 1024;

    /**
     * The soft locks on one key. Contended if another transaction may have written the key, so that no holder knows its
     * value.
     */
    private record Held(int holders, boolean contended) {}

    private final SortedMap<Bytes, Held> held;
    private final Map<Bytes, Long> lastWrites;
    private final NavigableMap<Bytes, Integer> prefixHolders = new TreeMap<>();
    private final NavigableMap<Bytes, Long> prefixFloors = new TreeMap<>();
    private final VersionFloors versionFloors = new VersionFloors((key, sign) -> count(key, 2 * Long.BYTES, sign));
    private int holdersOfAll;
    private long floor;

    /** An upper bound on {@link #lastWrites}. It may differ between replicas. */
    private long newestWrite;

    /** Null for a copy, which is not counted. */
    private final @Nullable Footprint footprint;

    private long heapBytes;

    PutFromLoadValidator(long floor, Footprint footprint) {
        this.footprint = footprint;
        this.floor = floor;
        held = new TreeMap<>();
        lastWrites = new LinkedHashMap<>();
    }

    private PutFromLoadValidator(PutFromLoadValidator from) {
        held = new TreeMap<>(from.held);
        lastWrites = new LinkedHashMap<>(from.lastWrites);
        holdersOfAll = from.holdersOfAll;
        floor = from.floor;
        newestWrite = from.newestWrite;
        prefixHolders.putAll(from.prefixHolders);
        prefixFloors.putAll(from.prefixFloors);
        versionFloors.all().putAll(from.versionFloors.all());
        footprint = null;
    }

    /** Returns this validator's share of {@link Footprint#guardBytes}. Another thread may see a stale value. */
    long heapBytes() {
        return heapBytes;
    }

    /** Counts a key that is added to a map or removed from it, with the map's node and value. */
    private void count(Bytes key, int sign) {
        count(key, Long.BYTES, sign);
    }

    private void count(Bytes key, int valueBytes, int sign) {
        if (footprint != null) {
            HeapLayout layout = footprint.layout();
            long delta = sign
                    * (layout.bytes(key.length()) + layout.object(7, Integer.BYTES) + layout.object(0, valueBytes));
            heapBytes += delta;
            footprint.add(Footprint.Counter.GUARDS, delta);
        }
    }

    PutFromLoadValidator copy() {
        return new PutFromLoadValidator(this);
    }

    /** Returns the timestamp at or before which all loads are refused. */
    long floor() {
        return floor;
    }

    /** Returns the tracked writes, newest last. */
    Map<Bytes, Long> lastWrites() {
        return lastWrites;
    }

    /** Returns the last writes of prefixes, by prefix. */
    SortedMap<Bytes, Long> prefixFloors() {
        return prefixFloors;
    }

    VersionFloors versionFloors() {
        return versionFloors;
    }

    /** Returns the locked and contended keys, in order. */
    Iterable<Bytes> contended() {
        return () -> held.entrySet().stream()
                .filter(of -> of.getValue().contended)
                .map(Map.Entry::getKey)
                .iterator();
    }

    void hold(Bytes key) {
        Held now = held.get(key);
        if (now == null) {
            count(key, 1);
        }
        held.put(key, now == null ? new Held(1, isHeld(key)) : new Held(now.holders + 1, true));
    }

    void holdAll() {
        holdersOfAll++;
        contendAll();
    }

    void holdPrefix(Bytes prefix) {
        if (prefixHolders.merge(prefix, 1, Integer::sum) == 1) {
            count(prefix, 1);
        }
        Prefixes.under(held, prefix).replaceAll((key, now) -> new Held(now.holders, true));
    }

    private void contendAll() {
        held.replaceAll((key, now) -> new Held(now.holders, true));
    }

    void contend(Bytes key) {
        held.computeIfPresent(key, (same, now) -> new Held(now.holders, true));
    }

    /** Returns whether the key has one holder, and no other transaction has written it since it was locked. */
    boolean isHeldAlone(Bytes key) {
        Held now = held.get(key);
        return now != null && now.holders == 1 && !now.contended;
    }

    /** Returns the number of locks on the key, on its prefixes and on its cache. */
    int holds(Bytes key) {
        Held now = held.get(key);
        int holds = holdersOfAll + (now == null ? 0 : now.holders);
        for (int holders : Prefixes.covering(prefixHolders, key)) {
            holds += holders;
        }
        return holds;
    }

    /** Returns the hash slots with a soft lock, or with an expired one that still refuses loads. */
    SlotSet lockedSlots(long stamp) {
        if (holdersOfAll > 0 || floor > stamp) {
            return SlotSet.ALL;
        }
        return SlotSet.ofKeys(Stream.concat(
                        held.keySet().stream(),
                        lastWrites.entrySet().stream()
                                .filter(each -> each.getValue() > stamp)
                                .map(Map.Entry::getKey))
                .toList());
    }

    boolean isHeld(Bytes key) {
        return holds(key) > 0;
    }

    /**
     * Releases one lock on the key. {@code written} is the latest time at which it may be written, possibly in the
     * future.
     */
    void release(Bytes key, long written) {
        Held now = held.get(key);
        if (now != null && now.holders == 1) {
            held.remove(key);
            count(key, -1);
        } else if (now != null) {
            held.put(key, new Held(now.holders - 1, true));
        }
        write(key, written);
    }

    void releaseAll(long written) {
        holdersOfAll = Math.max(0, holdersOfAll - 1);
        raise(written);
    }

    void releasePrefix(Bytes prefix, long written) {
        if (prefixHolders.remove(prefix, 1)) {
            count(prefix, -1);
        } else {
            prefixHolders.computeIfPresent(prefix, (same, holders) -> holders - 1);
        }
        writePrefix(prefix, written);
    }

    /** Records a write of all keys with the prefix. */
    void writePrefix(Bytes prefix, long written) {
        if (!prefixFloors.containsKey(prefix)) {
            count(prefix, 1);
        }
        prefixFloors.merge(prefix, written, Math::max);
        if (prefixFloors.size() > PREFIX_FLOORS) {
            floor = Math.max(floor, Collections.min(prefixFloors.values()));
            forgetUpToFloor(prefixFloors);
        }
    }

    /** Records a write of the key. */
    void write(Bytes key, long written) {
        newestWrite = Math.max(newestWrite, written);
        Long before = lastWrites.remove(key);
        lastWrites.put(key, before == null ? written : Math.max(before, written));
        if (before == null) {
            count(key, 1);
        }
        if (lastWrites.size() > LAST_WRITES) {
            Iterator<Map.Entry<Bytes, Long>> all = lastWrites.entrySet().iterator();
            Map.Entry<Bytes, Long> oldest = all.next();
            floor = Math.max(floor, oldest.getValue());
            count(oldest.getKey(), -1);
            all.remove();
        }
    }

    /** Records a write of all keys. */
    void clear(long written) {
        contendAll();
        raise(written);
    }

    void raise(long written) {
        floor = Math.max(floor, written);
        if (floor == written) {
            forgetUpToFloor(lastWrites);
            forgetUpToFloor(prefixFloors);
        }
    }

    private void forgetUpToFloor(Map<Bytes, Long> writes) {
        for (Iterator<Map.Entry<Bytes, Long>> all = writes.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Bytes, Long> each = all.next();
            if (each.getValue() <= floor) {
                count(each.getKey(), -1);
                all.remove();
            }
        }
    }

    /** Returns whether {@code stamp} is after the last write of the key. */
    boolean isNewer(Bytes key, long stamp) {
        return stamp > Math.max(floor, lastWrites.getOrDefault(key, 0L))
                && isAfterAll(stamp, Prefixes.covering(prefixFloors, key));
    }

    /** Returns the latest timestamp that is not {@linkplain #isNewer newer}. */
    long lastWrite(Bytes key) {
        long last = Math.max(floor, lastWrites.getOrDefault(key, 0L));
        for (long written : Prefixes.covering(prefixFloors, key)) {
            last = Math.max(last, written);
        }
        return last;
    }

    private static boolean isAfterAll(long stamp, Collection<Long> writes) {
        return writes.isEmpty() || stamp > Collections.max(writes);
    }

    /** Returns whether a load of the key would be accepted without the asking transaction's own locks on keys. */
    boolean accepts(Bytes key, long began, Predicate<Bytes> isOwn) {
        return holds(key) == (isOwn.test(key) ? 1 : 0) && isNewer(key, began);
    }

    /** The same for all keys with the prefix. */
    boolean acceptsAll(Bytes prefix, long began, Predicate<Bytes> isOwn) {
        return accepts(prefix, began, isOwn)
                && Prefixes.under(held, prefix).entrySet().stream()
                        .allMatch(each -> each.getValue().holders == 1 && isOwn.test(each.getKey()))
                && Prefixes.under(prefixHolders, prefix).isEmpty()
                && isAfterAll(began, Prefixes.under(prefixFloors, prefix).values())
                && (began > newestWrite
                        || lastWrites.entrySet().stream()
                                .noneMatch(each -> each.getValue() >= began
                                        && each.getKey().startsWith(prefix)));
    }
}
