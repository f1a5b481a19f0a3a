package io.concordcache.raft.client;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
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
        return Amendment.inForce(
                sizedCaches().stream().map(Response.SizedCache::info).toList());
    }

    @Nullable
    CacheInfo cache(String name) {
        return caches().stream()
                .filter(cache -> cache.definition().name().equals(name))
                .findFirst()
                .orElse(null);
    }

    long size(long cacheId) {
        return sizedCaches().stream()
                .filter(cache -> cache.info().id() == cacheId)
                .mapToLong(Response.SizedCache::size)
                .findFirst()
                .orElse(0);
    }

    private List<Response.SizedCache> sizedCaches() {
        return reads.fromOneLog(ReadLevel.LINEARIZABLE, operationTimeout, this::listCaches, list -> {
                    reads.recordIndex(list.index());
                    reads.clock().observed(list.nowMillis());
                })
                .caches();
    }

    private Response.CacheList listCaches(Duration timeout, Runnable check) {
        if (servers.send(new Request.Caches(), timeout, ServerPool.attemptTimeout(timeout), check)
                instanceof Response.CacheList list) {
            return list;
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }

    /** A listing also tells the end of the log, by which a feed detects that it has stalled. */
    boolean hasSameCaches(List<CacheInfo> listed) {
        Member asked = feeds.memberOfPassiveFeeds(servers.current());
        try {
            return asked != null
                    && channels.call(asked, Request.CachesProbe.of(listed), operationTimeout)
                                    .get(CACHES_PROBE_MILLIS, TimeUnit.MILLISECONDS)
                            instanceof Response.Done;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    CacheDefinition serverDefinition(String name) {
        try {
            Response answer =
                    servers.read(new Request.ServerDefinition(name), ReadLevel.LINEARIZABLE, operationTimeout);
            if (answer instanceof Response.ServerDefinition server) {
                return server.definition();
            }
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.NOT_UNDERSTOOD) {
                throw e;
            }
        }
        return CacheDefinition.named(name); // the server runs 0.2.0
    }
}
