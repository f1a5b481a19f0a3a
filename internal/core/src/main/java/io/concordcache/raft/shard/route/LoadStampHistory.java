package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.CacheStore;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Issues the load timestamps of partitioned caches. The shards' clocks are not comparable, and a load may cover several shards or outlast a
 * move. So a timestamp stands for a sample of every shard's last known timestamp, and is resolved when the write is routed. An older
 * sample can only refuse a load, never admit one. Thread-safe.
 */
final class LoadStampHistory {
    /** The newest samples are all kept. */
    private static final int RECENT = 4096;

    /** Older samples are kept at this interval, for as long as the shards track removed keys. */
    private static final long INTERVAL_MILLIS = 100;

    private static final int OLDER = 6_000;

    /** A timestamp before every write, with which a load is refused. */
    private static final long BEFORE_ALL = 1;

    @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
    private record Sample(List<ShardConnection> shards, long[] stamps) {}

    private final ShardDirectory directory;
    private final TreeMap<Long, Sample> recent = new TreeMap<>();
    private final TreeMap<Long, Sample> older = new TreeMap<>();

    LoadStampHistory(ShardDirectory directory) {
        this.directory = directory;
    }

    /** Returns the timestamp for a load that starts now. It follows the home shard's clock, so that callers can backdate it. */
    synchronized long issue() {
        List<ShardConnection> shards = directory.connections();
        long[] stamps = new long[shards.size()];
        for (int i = 0; i < stamps.length; i++) {
            CacheStore store = shards.get(i).storeOrNull();
            stamps[i] =
                    store == null ? BEFORE_ALL : Math.max(BEFORE_ALL, Math.max(store.loadStamp(), store.lastStamp()));
        }
        Map.Entry<Long, Sample> last = recent.lastEntry();
        if (last != null && last.getValue().shards.equals(shards) && Arrays.equals(last.getValue().stamps, stamps)) {
            return last.getKey();
        }
        long issued = Stamp.next(
                Math.max(stamps[0], last == null ? 0 : last.getKey()),
                directory.home().store().nowMillis());
        recent.put(issued, new Sample(shards, stamps));
        if (recent.size() > RECENT) {
            retire(recent.pollFirstEntry());
        }
        return issued;
    }

    private void retire(Map.Entry<Long, Sample> sample) {
        if (older.isEmpty() || Stamp.millis(sample.getKey()) - Stamp.millis(older.lastKey()) >= INTERVAL_MILLIS) {
            older.put(sample.getKey(), sample.getValue());
        }
        if (older.size() > OLDER) {
            var _ = older.pollFirstEntry();
        }
    }

    /** Returns a timestamp that the shard had applied by the time of an issued or backdated one. */
    synchronized long resolve(long issued, ShardConnection shard) {
        Map.Entry<Long, Sample> found = recent.floorEntry(issued);
        found = found == null ? older.floorEntry(issued) : found;
        int index = found == null ? -1 : found.getValue().shards.indexOf(shard);
        return found == null || index < 0 ? BEFORE_ALL : found.getValue().stamps[index];
    }
}
