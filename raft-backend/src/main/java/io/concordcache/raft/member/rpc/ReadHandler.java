package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.member.memory.Evictor;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.member.read.ReplicaReader;
import io.concordcache.raft.member.replica.MemberMeters;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.near.EntryDigest;
import io.concordcache.raft.ratis.lease.ClientLeaseManager;
import io.concordcache.raft.ratis.lease.ReadLeaseManager;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Epochs;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves client reads from this member's replica. */
public final class ReadHandler implements MemberService.RequestHandler {
    /** The maximum number of keys that are read on the thread that receives the request. */
    private static final int MAX_INLINE_KEYS = 64;

    private final Replica replica;
    private final ReadConsistency consistency;
    private final ReplicaReader reads;
    private final MemberMeters meters;
    private final Evictor evictor;
    private final ReadLeaseManager leases;
    private final ClientLeaseManager clients;

    public ReadHandler(
            Replica replica,
            ReadConsistency consistency,
            ReplicaReader reads,
            MemberMeters meters,
            Evictor evictor,
            ReadLeaseManager leases) {
        this.leases = leases;
        this.clients = leases.clients();
        this.replica = replica;
        this.consistency = consistency;
        this.reads = reads;
        this.meters = meters;
        this.evictor = evictor;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (mayHideRollback(request)) {
            consistency.awaitReady(ReadLevel.LINEARIZABLE);
            consistency.advanceTime();
        }
        if (request instanceof Request.Read read) {
            return read(read);
        } else if (request instanceof Request.ConditionalRead read) {
            return respond(read, reads.getAll(read.cacheId(), read.keys(), ReadLevel.LINEARIZABLE, read.wanted()));
        } else if (request instanceof Request.ResumableLease lease) {
            clients.requireRunning();
            leases.awaitLease();
            return clients.grant(lease, caller);
        } else if (request instanceof Request.InvalidationAck ack) {
            clients.invalidated(ack.lease(), ack.number(), ack.served(), caller);
            return new Response.Done();
        } else if (request instanceof Request.Fence) {
            long acknowledged = reads.acknowledgedIndex();
            return new Response.Entries(List.of(), acknowledged, acknowledged, consistency.nowMillis());
        } else if (request instanceof CatalogRequest.Caches) {
            return sized(CacheState::definitions); // clients resolve the amendments themselves
        } else if (request instanceof CatalogRequest.SomeCaches some) {
            return sized(state -> select(state, some));
        } else if (request instanceof CatalogRequest.Shard) {
            return new Response.Shard(reads.shardState(), replica.newestIndex());
        } else if (request instanceof AdminRequest.Export export) {
            return new Response.Exported(reads.exportSlots(export.partitionId(), export.move(), export.after()));
        } else if (request instanceof Request.AccessSample sample) {
            evictor.recordRemoteReads(sample);
            return new Response.Done();
        }
        return null;
    }

    @Override
    public @Nullable Response tryHandleInline(Request request) {
        if (request instanceof Request.AccessSample hits) {
            evictor.recordClientHits(hits);
            return new Response.Done();
        }
        if (mayHideRollback(request)) {
            return null;
        }
        if (request instanceof Request.ConditionalRead read) {
            ReplicaReader.Found found = read.keys().size() > MAX_INLINE_KEYS
                    ? null
                    : reads.tryGetAll(read.cacheId(), read.keys(), read.wanted());
            return found == null ? null : respond(read, found);
        }
        if (!(request instanceof Request.Read read)
                || read.keys().size() > MAX_INLINE_KEYS
                || read.level() != ReadLevel.LINEARIZABLE
                || read.minIndex() > 0) {
            return null;
        }
        ReplicaReader.Found all =
                reads.tryGetAll(read.cacheId(), read.keys(), read.keys().size());
        return all == null ? null : entriesResponse(read, all.entries(), all.index());
    }

    /** Until the first command after a start, the epochs do not tell a client whether the log is an older copy. */
    private boolean mayHideRollback(Request request) {
        return !replica.stateMachine().continuity().isKnown()
                && replica.state().level() >= Epochs.LEVEL
                && (request instanceof Request.ConditionalRead
                        || (request instanceof Request.Read read && read.level() == ReadLevel.LINEARIZABLE));
    }

    private Response.Entries read(Request.Read read) {
        if (read.minIndex() > 0) {
            consistency.awaitApplied(read.minIndex());
        }
        long index = replica.stateMachine().applied().get();
        List<@Nullable Entry> entries = read.keys().size() == 1
                ? single(reads.reader(read.cacheId()).get(read.keys().get(0), read.level()))
                : reads.getAll(read.cacheId(), read.keys(), read.level());
        return entriesResponse(read, entries, index);
    }

    private Response.Entries entriesResponse(Request.Read read, List<@Nullable Entry> entries, long index) {
        countServed(read.cacheId(), entries);
        return entriesResponse(entries, index);
    }

    private Response.Entries entriesResponse(List<@Nullable Entry> entries, long index) {
        return new Response.Entries(
                entries, index, replica.newestIndex(), consistency.nowMillis(), replica.loadStamp());
    }

    private void countServed(long cacheId, List<@Nullable Entry> entries) {
        meters.served(cacheId, entries);
        clients.countRemoteReads(entries.size());
    }

    private Response.ConditionalEntries respond(Request.ConditionalRead read, ReplicaReader.Found found) {
        long sequence = clients.sequence();
        List<@Nullable Entry> entries = new ArrayList<>(read.keys().size());
        List<Boolean> cacheable = new ArrayList<>(read.keys().size());
        for (int i = 0; i < read.keys().size(); i++) {
            Entry entry = found.entries().get(i);
            long version = entry == null ? 0 : entry.version();
            long known = read.versions().get(i);
            boolean clientHasValue = i < read.wanted()
                    || known == version
                    || (known == Request.ConditionalRead.JUST_WRITTEN && entry != null);
            cacheable.add(clientHasValue
                    && clients.registerRead(
                            read.lease(),
                            read.cacheId(),
                            read.keys().get(i),
                            found.index(),
                            entry == null ? Expiry.NEVER : entry.expiresAtMillis()));
            entries.add(entry != null && read.omitsValue(i, version) ? EntryDigest.of(entry) : entry);
        }
        countServed(read.cacheId(), found.entries().subList(0, read.wanted()));
        return new Response.ConditionalEntries(entriesResponse(entries, found.index()), cacheable, sequence);
    }

    private static List<@Nullable Entry> single(@Nullable Entry entry) {
        List<@Nullable Entry> one = new ArrayList<>(1);
        one.add(entry);
        return one;
    }

    private static List<CacheInfo> select(CacheState state, CatalogRequest.SomeCaches some) {
        return Stream.concat(
                        some.names().stream().distinct().map(state::cache),
                        some.ids().stream()
                                .distinct()
                                .filter(id -> !Partition.isPartitionId(id))
                                .map(state::cache))
                .filter(Objects::nonNull)
                .toList();
    }

    private Response sized(Function<CacheState, List<CacheInfo>> selection) {
        List<Response.SizedCache> all = new ArrayList<>();
        var _ = reads.acknowledgedIndex();
        for (CacheInfo info : selection.apply(replica.state())) {
            all.add(new Response.SizedCache(info, reads.size(info.id())));
        }
        return new Response.CacheList(all, replica.stateMachine().applied().get(), consistency.nowMillis());
    }
}
