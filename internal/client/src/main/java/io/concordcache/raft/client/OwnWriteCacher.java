package io.concordcache.raft.client;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Puts the values that a reading client writes into its near caches. A value may serve only after the member that grants the lease has
 * revalidated it: within the write's request if that member is the leader, otherwise in the background. Thread-safe.
 */
final class OwnWriteCacher {
    /** A client counts as reading for this long beyond a lease period after its last read, which covers a slow load. */
    private static final long READING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A value to store, with the position of the outcome that has its version. */
    private record Written(Bytes key, Bytes value, int command, int outcome) {}

    private final ServerPool servers;
    private final RemoteReader reads;
    private final ClientLease lease;
    private final LeasedCacheRegistry caches;

    OwnWriteCacher(ServerPool servers, RemoteReader reads, ClientLease lease, LeasedCacheRegistry caches) {
        this.servers = servers;
        this.reads = reads;
        this.lease = lease;
        this.caches = caches;
    }

    /**
     * Sends the request that appends an entry, or an equivalent one, and returns the response to it.
     *
     * @param generation the {@link ServerPool#logGeneration} in which the member was chosen
     * @param call sends a request to this member
     */
    CompletableFuture<Response> append(
            long generation,
            Member asked,
            LogEntry entry,
            Request request,
            Function<Request, CompletableFuture<Response>> call) {
        boolean isReading =
                lease.wasReadingAt(LeaseClock.nanos() - READING_NANOS) && lease.isGrantor(servers.current());
        Map<LeasedCache, List<Written>> values = isReading ? admitted(entry.commands()) : Map.of();
        if (values.isEmpty()) {
            return call.apply(request);
        }
        if (request instanceof Request.Forward || !lease.isGrantor(asked)) {
            return call.apply(request).thenApply(response -> onResponse(generation, values, List.of(), response));
        }
        List<Request.ConditionalRead> sent = new ArrayList<>();
        values.forEach((cache, written) -> sent.add(new Request.ConditionalRead(
                cache.cacheId(),
                written.stream().map(Written::key).toList(),
                Collections.nCopies(written.size(), Request.ConditionalRead.JUST_WRITTEN),
                0,
                lease.nearCache().leaseNumber())));
        return call.apply(new Request.AppendAndRead(entry, sent))
                .thenApply(response -> onResponse(generation, values, sent, response));
    }

    private Map<LeasedCache, List<Written>> admitted(List<Command> commands) {
        Map<LeasedCache, List<Written>> values = new LinkedHashMap<>();
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            if (command instanceof Command.Write write) {
                admit(values, write, i, 0);
            } else if (command instanceof Command.Batch batch) {
                for (int each = 0; each < batch.writes().size(); each++) {
                    admit(values, batch.writes().get(each), i, each);
                }
            } else if (command instanceof SoftLockCommand.EndUpdate end) {
                for (Command.Write write : end.writes()) {
                    admit(values, write, i, 0);
                }
            } else if (command instanceof LoadCommand.PutFromLoad put) {
                admit(values, put.slot().cacheId(), new Written(put.slot().key(), put.value(), i, 0));
            } else if (command instanceof SoftLockCommand.SoftUnlock unlock) {
                for (SoftLockCommand.Fill fill : unlock.fills()) {
                    admit(values, fill.slot().cacheId(), new Written(fill.slot().key(), fill.value(), i, 0));
                }
            }
        }
        return values;
    }

    private void admit(Map<LeasedCache, List<Written>> values, Command.Write write, int command, int outcome) {
        if (write.then() instanceof Mutation.Put put) {
            admit(values, write.cacheId(), new Written(write.key(), put.value(), command, outcome));
        }
    }

    private void admit(Map<LeasedCache, List<Written>> values, long cacheId, Written written) {
        LeasedCache cache = caches.find(cacheId);
        if (cache != null && cache.view().admitOwnWrite(written.key)) {
            values.computeIfAbsent(cache, first -> new ArrayList<>()).add(written);
        }
    }

    private Response onResponse(
            long generation,
            Map<LeasedCache, List<Written>> values,
            List<Request.ConditionalRead> sent,
            Response response) {
        if (generation != servers.logGeneration()) { // the new log may reuse the versions for other values
            return response instanceof Response.AppendedAndRead both ? both.appended() : response;
        }
        if (response instanceof Response.AppendedAndRead both) {
            int i = 0;
            for (Map.Entry<LeasedCache, List<Written>> each : values.entrySet()) {
                var _ = keep(each.getKey(), each.getValue(), both.appended());
                Response.ConditionalEntries found = both.reads().get(i);
                each.getKey().revalidated(sent.get(i++), found.sequence(), reads.resultOf(generation, found));
            }
            return both.appended();
        }
        if (response instanceof Response.Appended appended) {
            values.forEach((cache, written) -> cache.revalidate(keep(cache, written, appended)));
        }
        return response;
    }

    /** Keeps the values that may have been stored as unverified entries, and returns their keys. */
    private static List<Bytes> keep(LeasedCache cache, List<Written> values, Response.Appended appended) {
        List<List<Outcome>> outcomes = appended.applied().outcomes();
        List<Bytes> keys = new ArrayList<>();
        for (Written written : values) {
            Outcome outcome =
                    outcomes.isEmpty() ? null : outcomes.get(written.command).get(written.outcome);
            if (outcome != null && outcome.held() && outcome.afterVersion() != 0) {
                cache.view().written(written.key, Entry.of(written.value, outcome.afterVersion(), Expiry.NEVER));
                keys.add(written.key);
            }
        }
        return keys;
    }
}
