package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.MarshalException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the loaded values of one open region, and remembers which were too large, so that they are encoded again only once they have
 * shrunk. See docs/adr/0057-reads-that-are-too-large.md. Thread-safe.
 */
public final class LoadEncoder {
    /** A smaller value is cheap to encode, and is not remembered. */
    private static final int MIN_BYTES = 64 << 10;

    private static final int MAX_REMEMBERED = 256;

    /** The weight misses a change inside an object, so a value is tried again after this many skips. */
    private static final int MAX_SKIPS = 100;

    /**
     * A value that was too large.
     *
     * @param bounds null unless it has exceeded the region's own
     */
    private record Excess(long weight, @Nullable RegionBounds bounds, String limit, AtomicInteger skips) {}

    private final ValueCodec values;
    private final RegionHandle region;
    private final RegionInspector inspector;

    // By the hash code of the key, which may be long. A collision costs only a miss.
    private final Map<Integer, Excess> excesses = new ConcurrentHashMap<>();
    private final Map<Integer, Long> lastWeights = new ConcurrentHashMap<>();

    LoadEncoder(ValueCodec values, RegionHandle region, RegionInspector inspector) {
        this.values = values;
        this.region = region;
        this.inspector = inspector;
    }

    /** Returns whether the key's last value was too large. */
    boolean wasTooLarge(Bytes key) {
        return excessOf(key) != null;
    }

    private @Nullable Excess excessOf(Bytes key) {
        Excess known = excesses.isEmpty() ? null : excesses.get(key.hashCode());
        return known != null && applies(known) ? known : null;
    }

    private boolean applies(Excess excess) {
        return excess.bounds == null || excess.bounds.equals(inspector.bounds());
    }

    /** Returns whether a value is as large as one that could not be cached. The caller must then evict the key, in place of the load. */
    public boolean skips(Bytes key, Object value) {
        Excess known = excessOf(key);
        if (known == null) {
            return false;
        }
        if (ValueWeigher.weigh(value) < known.weight || known.skips.incrementAndGet() > MAX_SKIPS) {
            excesses.remove(key.hashCode(), known);
            return false;
        }
        if (known.bounds != null) {
            inspector.refreshLater();
        }
        return true;
    }

    /** Returns null if the value cannot be encoded. */
    public @Nullable Bytes encode(Bytes key, long tag, Object value) {
        Bytes bytes;
        try {
            bytes = values.write(tag, value);
        } catch (MarshalException e) {
            values.warnNotCached(region.getName(), e);
            if (e.isTooLarge()) {
                remember(key, ValueWeigher.weigh(value), null, String.valueOf(e.getMessage()));
            }
            return null;
        }
        if (bytes.length() >= MIN_BYTES) {
            long weight = ValueWeigher.weigh(value);
            put(lastWeights, key, weight);
            RegionBounds bounds = inspector.bounds();
            if (bytes.length() > bounds.maxBytes()) {
                remember(
                        key,
                        weight,
                        bounds,
                        "it has " + bytes.length() + " bytes, and the whole region is limited by "
                                + bounds.describeBytes());
                inspector.refreshLater();
            } else {
                inspector.checkBounds();
            }
        }
        return bytes;
    }

    /** Records that the store has rejected the key's last value for its size. */
    void onRejected(Bytes key, String limit) {
        Long weight = lastWeights.remove(key.hashCode());
        if (weight != null) {
            remember(key, weight, null, limit);
        }
    }

    private void remember(Bytes key, long weight, @Nullable RegionBounds bounds, String limit) {
        put(excesses, key, new Excess(weight, bounds, limit, new AtomicInteger()));
    }

    private static <V> void put(Map<Integer, V> map, Bytes key, V value) {
        if (map.size() >= MAX_REMEMBERED) {
            map.clear();
        }
        map.put(key.hashCode(), value);
    }

    /** Describes the limit that the largest of the remembered values exceeds. */
    public Optional<String> finding() {
        return excesses.values().stream()
                .filter(this::applies)
                .max(Comparator.comparingLong(Excess::weight))
                .map(largest -> "A value of region " + region.getName() + " is not cached: " + largest.limit);
    }
}
