package io.concordcache.raft.client;

import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.function.Function;

/** Reads a shard's state, with details unless its members may run release 0.3.0. Thread-safe. */
final class ShardStateReader {
    private volatile boolean hasOlderMembers;

    Response.Shard read(Function<Request, Response> call) {
        if (hasOlderMembers) {
            Response.Shard plain = expect(call.apply(new Request.Shard()));
            if (plain.state().level() < FeatureLevel.SHARD_RECOVERY) {
                return plain;
            }
            hasOlderMembers = false;
        }
        try {
            return expect(call.apply(new Request.Shard(true)));
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.NOT_UNDERSTOOD) {
                throw e;
            }
            hasOlderMembers = true;
            return expect(call.apply(new Request.Shard()));
        }
    }

    private static Response.Shard expect(Response response) {
        if (response instanceof Response.Shard shard) {
            return shard;
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }
}
