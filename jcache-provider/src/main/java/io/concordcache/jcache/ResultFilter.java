package io.concordcache.jcache;

import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.jcache.operation.ReadPath;
import io.concordcache.jcache.operation.ResultReader;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.ResultFloor;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link ResultFloor} of one open cache to the lookups of annotated methods. A rejected entry stays until a result replaces it. It reads the
 * floor again after a loss of writes, and for an entry that a restore could have written since the last time. Thread-safe.
 */
final class ResultFilter<K> implements ReadPath.HitListener<K> {
    /**
     * The floor's version, and the state of the store before it was read.
     *
     * @param newest the newest version that is known to precede any restore that the floor does not reflect
     */
    private record Known(long floor, long losses, long recoveries, long readNanos, AtomicLong newest) {}

    private final CacheStore store;
    private final ResultFloors floors;
    private final ResultReader<?> results;
    private final String name;
    private final boolean isPartitioned;
    private final ReadPath.@Nullable HitListener<K> next;
    private volatile Known known = new Known(0, 0, 0, System.nanoTime() - ResultFloor.VALIDITY_NANOS, new AtomicLong());

    /** @param next is notified of the hits */
    ResultFilter(
            CacheStore store,
            ResultFloors floors,
            ResultReader<?> results,
            CacheInfo cache,
            ReadPath.@Nullable HitListener<K> next) {
        this.store = store;
        this.floors = floors;
        this.results = results;
        this.name = cache.definition().name();
        this.isPartitioned = cache.definition().isPartitioned();
        this.next = next;
    }

    /** Returns this listener for a caller that needs a value of this type. */
    ReadPath.HitListener<K> expecting(ValueType type) {
        return new Typed<>(this, type);
    }

    private record Typed<K>(ResultFilter<K> filter, ValueType expected) implements ReadPath.HitListener<K> {
        @Override
        public void hit(K key, Bytes bytes, long version) {
            filter.hit(key, bytes, version);
        }

        @Override
        public boolean accepts(Bytes key, long version) {
            return filter.accepts(key, version);
        }

        @Override
        public void miss() {
            filter.miss();
        }
    }

    @Override
    public void hit(K key, Bytes bytes, long version) {
        if (next != null) {
            next.hit(key, bytes, version);
        }
    }

    @Override
    public boolean accepts(Bytes key, long version) {
        if (version > floorFor(version)) {
            return true;
        }
        results.markRejected(key, version);
        return false;
    }

    /** Records a loss before the load begins, whose result would otherwise be below the floor. */
    @Override
    public void miss() {
        if (hasLostWritesSince(known)) {
            var _ = read(0);
        }
    }

    /** Adopts a higher floor. An instance that has started after a rollback may have accepted entries before another one recorded it. */
    void applyDefinition(CacheDefinition inForce) {
        long floor = Amendment.resultFloor(inForce).version();
        Known last = known;
        if (floor > last.floor) {
            known = new Known(floor, last.losses, last.recoveries, last.readNanos, last.newest);
        }
    }

    private boolean hasLostWritesSince(Known last) {
        return last.losses != floors.losses() || last.recoveries != floors.recoveries(isPartitioned);
    }

    private long floorFor(long version) {
        Known last = known;
        if (hasLostWritesSince(last)) {
            return read(version);
        }
        boolean isRestoring = last.floor == ResultFloor.RESTORING.version();
        if (!isRestoring && version <= last.newest.get()) {
            return last.floor;
        }
        // A restore needs the home shard, whereas near caches and other shards may serve without it.
        if (isRestoring
                || (System.nanoTime() - last.readNanos >= ResultFloor.VALIDITY_NANOS && store.outage() == null)) {
            return read(version);
        }
        if (store.outage() == null) {
            last.newest.accumulateAndGet(version, Math::max);
        }
        return last.floor;
    }

    /** @param version that of an entry that has been read */
    private long read(long version) {
        long began = System.nanoTime();
        long losses = floors.losses();
        long recoveries = floors.recoveries(isPartitioned);
        try {
            long newest = isPartitioned ? version : Math.max(version, store.lastStamp());
            CacheInfo cache = store.cache(name, ReadLevel.EVENTUAL); // a member's entry came from the same replica
            if (cache == null) {
                return version;
            }
            long floor = ReadDeadline.exempt(() -> floors.versionOf(cache));
            known = new Known(floor, losses, recoveries, began, new AtomicLong(newest));
            return floor;
        } catch (StoreException e) {
            throw ExceptionTranslator.translate(e, name);
        }
    }
}
