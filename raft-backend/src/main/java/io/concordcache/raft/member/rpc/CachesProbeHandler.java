package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Answers a {@link CatalogRequest.CachesProbe} or a {@link CatalogRequest.SomeCachesProbe} from this member's replica, without a quorum. */
public final class CachesProbeHandler implements MemberService.RequestHandler {
    private final Replica replica;
    private final BooleanSupplier knowsLeader;

    public CachesProbeHandler(Replica replica, BooleanSupplier knowsLeader) {
        this.replica = replica;
        this.knowsLeader = knowsLeader;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        return tryHandleInline(request);
    }

    @Override
    public @Nullable Response tryHandleInline(Request request) {
        if (!(request instanceof CatalogRequest.CachesProbe || request instanceof CatalogRequest.SomeCachesProbe)) {
            return null;
        }
        replica.checkReadable();
        return knowsLeader.getAsBoolean() && request.equals(expected(request))
                ? new Response.Done()
                : new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", "the caches may have changed");
    }

    /** Returns the probe that a client with current knowledge would send. */
    private Request expected(Request probe) {
        CacheState state = replica.state();
        return probe instanceof CatalogRequest.SomeCachesProbe some
                ? CatalogRequest.SomeCachesProbe.of(some.ids().stream()
                        .map(state::cache)
                        .filter(Objects::nonNull)
                        .toList())
                : CatalogRequest.CachesProbe.of(state.caches());
    }
}
