package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.SpaceMarkers;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Stamp;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the marker of each query space in the timestamps region, under the space's key and a zero byte (ADR 56). Thread-safe. */
final class StoredSpaceMarkers implements SpaceMarkers {
    /** How long a table counts as queried. Queries renew the marker after half of it. */
    private static final Duration DEMAND_TTL = Duration.ofHours(1);

    /** Short enough to object to an announcement before its lock is taken. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(400);

    /** Hits alone keep a table queried, because guards let a result outlive any number of writes. */
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(10);

    private static final Bytes QUERIED = Bytes.wrap(new byte[] {'Q'});
    private static final Bytes UNQUERIED = Bytes.wrap(new byte[] {'U'});

    private final BaseRegion region;
    private final Map<Bytes, Long> checkedNanos = new ConcurrentHashMap<>();

    StoredSpaceMarkers(BaseRegion region) {
        this.region = region;
    }

    private static Bytes keyOf(Bytes space) {
        return Bytes.wrap(Arrays.copyOf(space.unwrap(), space.length() + 1));
    }

    @Override
    public Marker read(Bytes space) {
        if (!region.isUsable()) {
            return Marker.UNKNOWN;
        }
        Bytes key = keyOf(space);
        Entry entry = region.reader().leasedEntry(key);
        if (entry != null) {
            return new Marker(entry.value().equals(UNQUERIED) ? State.UNQUERIED : State.QUERIED, entry.version());
        }
        return region.reader().isLocal(key) && region.reader().peekEntry(key) == null ? Marker.ABSENT : Marker.UNKNOWN;
    }

    @Override
    public void fetch(Bytes space) {
        if (region.isUsable()) {
            var _ = region.reader().prefetch(List.of(keyOf(space)));
        }
    }

    @Override
    public void announce(Bytes space) {
        write(keyOf(space), Condition.ABSENT, new Mutation.Put(UNQUERIED, Expiry.ETERNAL));
    }

    /**
     * Asks for the release of the space's standing locks, as a best effort. Does not wait.
     *
     * @param when {@link Condition#ANY} to prevent later locks also if none has been announced, and otherwise {@link Condition#PRESENT}
     */
    void demand(Bytes space, Condition when) {
        if (isCheckDue(space, CHECK_INTERVAL)) {
            check(space, when);
        }
    }

    /** Keeps the space queried, as a best effort. Does not wait. */
    void renewDemand(Bytes space) {
        if (isCheckDue(space, RENEWAL_INTERVAL)) {
            check(space, Condition.ANY);
        }
    }

    private void check(Bytes space, Condition when) {
        if (!region.isUsable()) {
            return;
        }
        Bytes key = keyOf(space);
        RegionReader reader = region.reader();
        if (reader.isLocal(key)) {
            demandUnlessDone(key, reader.peekEntry(key), when);
            return;
        }
        CompletableFuture<List<@Nullable Entry>> read = reader.prefetch(List.of(key));
        if (read == null) {
            writeDemand(key, when);
        } else {
            var _ = read.thenAccept(found -> demandUnlessDone(key, found.get(0), when));
        }
    }

    private boolean isCheckDue(Bytes space, Duration interval) {
        long now = System.nanoTime();
        Long last = checkedNanos.get(space);
        return last == null
                ? checkedNanos.putIfAbsent(space, now) == null
                : now - last >= interval.toNanos() && checkedNanos.replace(space, last, now);
    }

    private void demandUnlessDone(Bytes key, @Nullable Entry marker, Condition when) {
        boolean isDone = marker != null
                && marker.value().equals(QUERIED)
                && marker.expiresAtMillis() - Stamp.millis(region.store().now()) > DEMAND_TTL.toMillis() / 2;
        if (!isDone && when.holds(marker)) {
            writeDemand(key, when);
        }
    }

    private void writeDemand(Bytes key, Condition when) {
        write(key, when, new Mutation.Put(QUERIED, Expiry.after(DEMAND_TTL.toMillis())));
    }

    private void write(Bytes key, Condition when, Mutation put) {
        var _ = region.store().offer(region, new Command.Write(region.cacheId(), key, when, put));
    }
}
