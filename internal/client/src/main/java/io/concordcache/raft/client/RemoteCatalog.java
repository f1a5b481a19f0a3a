package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Asks the servers for their caches, with sizes and definitions. Thread-safe. */
final class RemoteCatalog {
    private static final long CACHES_PROBE_MILLIS = 500;

    private final ServerPool servers;
    private final MemberChannels channels;
    private final RemoteReader reads;
    private final ChangeFeeds feeds;
    private final Duration operationTimeout;

    RemoteCatalog(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            ChangeFeeds feeds,
            Duration operationTimeout) {
        this.servers = servers;
        this.channels = channels;
        this.reads = reads;
        this.feeds = feeds;
        this.operationTimeout = operationTimeout;
    }

    List<CacheInfo> caches() {
        return inForce(list(new CatalogRequest.Caches()));
    }

    private static List<CacheInfo> inForce(List<Response.SizedCache> caches) {
        return Amendment.inForce(caches.stream().map(Response.SizedCache::info).toList());
    }

    List<CacheInfo> caches(Set<String> names) {
        return inForce(list(new CatalogRequest.SomeCaches(List.copyOf(names), List.of())));
    }

    @Nullable
    CacheInfo cache(String name) {
        return caches(Set.of(name)).stream().findFirst().orElse(null);
    }

    long size(long cacheId) {
        return list(new CatalogRequest.SomeCaches(List.of(), List.of(cacheId))).stream()
                .mapToLong(Response.SizedCache::size)
                .findFirst()
                .orElse(0);
    }

    private List<Response.SizedCache> list(Request request) {
        return reads.fromOneLog(
                        ReadLevel.LINEARIZABLE,
                        operationTimeout,
                        (timeout, check) -> send(request, timeout, check),
                        list -> {
                            reads.recordIndex(list.index());
                            reads.clock().observed(list.nowMillis());
                        })
                .caches();
    }

    private Response.CacheList send(Request request, Duration timeout, Runnable check) {
        if (servers.send(request, timeout, ServerPool.attemptTimeout(timeout), check)
                instanceof Response.CacheList list) {
            return list;
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }

    boolean hasSameCaches(List<CacheInfo> listed) {
        return isConfirmed(CatalogRequest.CachesProbe.of(listed));
    }

    boolean hasSameDefinitions(List<CacheInfo> listed) {
        return isConfirmed(CatalogRequest.SomeCachesProbe.of(listed));
    }

    /** A listing also tells the end of the log, by which a feed detects that it has stalled. So only passive feeds allow a probe instead. */
    private boolean isConfirmed(Request probe) {
        Member asked = feeds.memberOfPassiveFeeds(servers.current());
        try {
            return asked != null
                    && channels.call(asked, probe, operationTimeout).get(CACHES_PROBE_MILLIS, TimeUnit.MILLISECONDS)
                            instanceof Response.Done;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    CacheDefinition serverDefinition(String name) {
        if (servers.read(new CatalogRequest.ServerDefinition(name), ReadLevel.LINEARIZABLE, operationTimeout)
                instanceof Response.ServerDefinition server) {
            return server.definition();
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }
}
