package io.concordcache.raft.member.memory;

import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.wire.CommandCodec;
import java.util.List;

/** Estimates how many bytes of heap the commands of a log entry will add to a state. Not thread-safe. */
final class WriteCost {
    /**
     * An overwrite that grows by no more than this may use the reserve, for example to switch off a flag or add a
     * session attribute.
     */
    private static final int SMALL_GROWTH = 1024;

    /** A chunked command exists three times when it is applied: as chunks, assembled and decoded. */
    static final int TRANSFER_COPIES = 3;

    /** The heap that one write of a batch takes while it is decoded, applied and acknowledged. */
    private static final int DECODED_WRITE_BYTES = 300;

    private final CacheState state;
    private long growth;
    private long smallGrowth;
    private long fills;
    private long peak;
    private boolean completesTransfer;
    private boolean mustNotEvict;

    WriteCost(List<Command> commands, CacheState state) {
        this.state = state;
        commands.forEach(this::add);
    }

    /** Returns the growth from new entries and large overwrites, less what the log entry removes. */
    long growth() {
        return Math.max(0, growth);
    }

    /** Returns the growth from small overwrites and new caches. */
    long smallGrowth() {
        return smallGrowth;
    }

    /** Returns the size of the values that come with Hibernate's unlocks, which can be omitted. */
    long fills() {
        return fills;
    }

    /** Returns the transient heap needed to apply the chunked commands that begin in this entry. */
    long peak() {
        return peak;
    }

    /** Returns whether the entry has the last chunk of a command, whose space was reserved with the first. */
    boolean completesTransfer() {
        return completesTransfer;
    }

    /** Returns whether the entry has data of a move that could cause evictions, which the operator has not allowed. */
    boolean mustNotEvict() {
        return mustNotEvict;
    }

    private void add(Command command) {
        if (command instanceof Command.Write write) {
            add(write);
        } else if (command instanceof Command.Batch batch) {
            batch.writes().forEach(this::add);
        } else if (command instanceof SoftLockCommand.EndUpdate end) {
            end.writes().forEach(this::add);
        } else if (command instanceof LoadCommand.PutFromLoad put) {
            store(put.slot().cacheId(), put.slot().key(), put.value(), Condition.ANY);
        } else if (command instanceof SoftLockCommand.SoftUnlock unlock) {
            unlock.fills()
                    .forEach(fill -> fills += state.footprint()
                            .entryBytes(fill.slot().key(), fill.value().length(), true, true));
        } else if (command instanceof ControlCommand.CreateCache create) {
            // A definition update may be the remedy, since it can bound a cache.
            boolean isNew = Amendment.of(create.definition()) == null
                    && state.cache(create.definition().name()) == null;
            smallGrowth += isNew ? Footprint.CACHE_BYTES : 0;
        } else if (command instanceof Command.Sharding sharding
                && sharding.step() instanceof ShardCommand.Import stage) {
            addImport(stage.partitionId(), stage.chunk().heapBytes(state.footprint(), isBounded(stage.partitionId())));
        } else if (command instanceof Command.Part part) {
            add(part);
        }
    }

    private void addImport(long partitionId, long bytes) {
        growth += bytes;
        mustNotEvict |= bytes > 0
                && !state.shards().registry().mayEvict()
                && (state.footprint().evictableBytes() > 0 || isBounded(partitionId));
    }

    private boolean isBounded(long cacheId) {
        CacheReader cache = state.reader(cacheId);
        return cache != null && cache.isBounded();
    }

    private void add(Command.Write write) {
        if (write.then() instanceof Mutation.Put put
                && (put.hasTwoTtls() || !put.expiry().equals(Expiry.after(0)))) {
            store(write.cacheId(), write.key(), put.value(), write.when());
        } else if (write.then() instanceof Mutation.Remove) {
            // So that a batch can move an entry to another key.
            CacheReader cache = state.reader(write.cacheId());
            Entry removed = cache == null ? null : cache.get(write.key());
            growth -= removed == null || !write.when().holds(removed)
                    ? 0
                    : state.footprint().entryBytes(write.key(), removed, false);
        }
    }

    private void store(long cacheId, Bytes key, Bytes value, Condition when) {
        CacheReader cache = state.reader(cacheId);
        if (cache == null) {
            return;
        }
        Footprint footprint = state.footprint();
        Entry old = cache.get(key);
        if (old == null) {
            growth += when instanceof Condition.Present
                    ? 0
                    : footprint.entryBytes(key, value.length(), true, cache.isBounded());
        } else if (!(when instanceof Condition.Absent)) {
            long more = footprint.entryBytes(key, value.length(), false, false)
                    - footprint.entryBytes(key, old.value().length(), false, false);
            if (more > SMALL_GROWTH) {
                growth += more;
            } else if (more > 0) {
                smallGrowth += more;
            }
        }
    }

    private void add(Command.Part part) {
        if (part.index() == 0 && !part.isLast()) {
            long size = (long) part.count() * part.content().length();
            CommandCodec.Head head = CommandCodec.head(part.content());
            peak += TRANSFER_COPIES * size + (long) head.writes() * DECODED_WRITE_BYTES;
            Long partitionId = CommandCodec.importTarget(part.content());
            if (partitionId != null) {
                addImport(partitionId, size); // an upper bound, since a refused last chunk leaves the others in memory
            }
            Slot first = head.firstStored();
            // The last chunk is checked exactly. This rejects early a command that probably adds data and cannot fit.
            if (first != null && state.get(first.cacheId(), first.key()) == null) {
                long overhead = state.footprint().entryBytes(Bytes.EMPTY, 0, false, false);
                growth += size - part.content().length() + head.writes() * overhead; // the last chunk may be tiny
            }
        } else if (part.isLast()) {
            addCompleted(part);
        }
    }

    private void addCompleted(Command.Part last) {
        Command whole;
        try {
            whole = state.completedBy(last);
        } catch (IllegalStateException e) {
            return; // this leader has not applied the other chunks yet; they were admitted
        }
        if (whole != null) {
            add(whole);
            completesTransfer = true;
        }
    }
}
