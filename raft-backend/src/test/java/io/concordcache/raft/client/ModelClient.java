package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/** A client of one key with the real {@link ClientLease}, whose requests are method calls. A value is the log index of its write. */
public final class ModelClient {
    public static final long CACHE = 1;
    public static final Bytes KEY = Bytes.wrap(new byte[] {1});

    /** The members and the clock. */
    public interface Cluster {
        Response call(Member member, Request request);

        /** Returns the value if the member lets the client cache it under this lease, and otherwise null. */
        Long readToCache(Member member, long lease);

        long nanos();
    }

    private final Cluster cluster;
    private final ClientLease lease;
    private final LeasedNearCache.CacheView<Long> view;
    private volatile Member current;

    public ModelClient(Cluster cluster, Member first, ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.current = first;
        this.lease =
                new ClientLease(new Host(), ClientSettings.of("model", List.of(first)), new ClientCounters(), timer);
        this.view = lease.nearCache().open(CACHE, new ConcurrentHashMap<>());
    }

    /** Returns what a read that starts now gets from the near cache, or null. */
    public Long cached() {
        LeasedNearCache.CachedRead<Long> copy = view.get(KEY, cluster.nanos());
        return copy == null ? null : copy.entry();
    }

    /** Reads the key from a member, and caches it if that is allowed. */
    public void load() {
        lease.onRead(cluster.nanos());
        var _ = lease.acquire();
        LeasedNearCache.Load load = view.begin(KEY);
        Long found = load == null ? null : cluster.readToCache(current, load.lease());
        if (found != null) {
            view.loaded(load, found);
        }
    }

    public void moveTo(Member next) {
        var _ = lease.moveTo(next);
    }

    public void receive(Member from, Response message) {
        lease.onPush(from, message);
    }

    public void disconnect() {
        lease.onDisconnect(current);
    }

    public void exit() {
        var _ = lease.finish();
    }

    private final class Host implements ClientLease.Host {
        @Override
        public Member current() {
            return current;
        }

        @Override
        public boolean use(Member member) {
            current = member;
            return true;
        }

        @Override
        public void failOver(Member failed) {}

        @Override
        public boolean isInOutage() {
            return false;
        }

        @Override
        public CompletableFuture<Response> call(Member member, Request request, Duration timeout) {
            return CompletableFuture.completedFuture(cluster.call(member, request));
        }

        @Override
        public Request.AccessSample takeHits() {
            return new Request.AccessSample(Map.of());
        }

        @Override
        public long nanos() {
            return cluster.nanos();
        }
    }
}
