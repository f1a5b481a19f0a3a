package io.concordcache.raft.client;

import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads the partitions of a client's shard, and the chunks of their moves. Thread-safe. */
final class RemoteShardReader {
    private final ServerPool servers;
    private final RemoteReader reads;
    private final Duration operationTimeout;

    RemoteShardReader(ServerPool servers, RemoteReader reads, Duration operationTimeout) {
        this.servers = servers;
        this.reads = reads;
        this.operationTimeout = operationTimeout;
    }

    ShardState shardState() {
        return reads.fromOneLog(ReadLevel.LINEARIZABLE, operationTimeout, this::readShard, this::recordShard)
                .state();
    }

    private Response.Shard readShard(Duration timeout, Runnable check) {
        long generation = servers.logGeneration();
        long seen = reads.seenIndex();
        Response.Shard shard =
                asShard(servers.send(new CatalogRequest.Shard(), timeout, ServerPool.attemptTimeout(timeout), check));
        if (shard.index() < seen) {
            servers.log().onRollback(generation);
        }
        return shard;
    }

    static Response.Shard asShard(Response response) {
        if (response instanceof Response.Shard shard) {
            return shard;
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }

    private void recordShard(Response.Shard shard) {
        // A session read must not see this shard before it had the slots that the caller now routes to it.
        reads.recordIndex(shard.index());
        reads.clock().observed(shard.state().nowMillis());
        reads.recordLoadStamp(shard.state().stamp());
    }

    @Nullable
    SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        Request export = new AdminRequest.Export(partitionId, move, after);
        if (servers.read(export, ReadLevel.LINEARIZABLE, operationTimeout) instanceof Response.Exported exported) {
            return exported.chunk();
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }
}
