package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps old values out of one cache while one database transaction changes its source. Calls no cache writer. Not thread-safe; methods block
 * and fail like writes. See docs/adr/0041-transactions.md.
 */
public abstract sealed class CacheUpdate permits SoftLockedUpdate, UnlockedUpdate {
    /** A value that is stored unless somebody else has changed its key after the load timestamp. */
    public record Fill(Bytes value, long stamp) {}

    final CacheClient client;
    private final ExpiryEvaluator expiry;

    /** The keys that were removed individually. */
    final Set<Bytes> keys = new LinkedHashSet<>();

    /** The keys that the transaction has put since it removed them. */
    final Set<Bytes> kept = new HashSet<>();

    boolean wholeCache;

    /** Chooses the entries to remove while the whole cache is locked. */
    private UnaryOperator<List<Bytes>> selection = UnaryOperator.identity();

    CacheUpdate(CacheClient client, ExpiryEvaluator expiry) {
        this.client = client;
        this.expiry = expiry;
    }

    /** Removes a key, or all if it is null, until {@link #end}. Returns the number of entries. */
    public final int remove(@Nullable Bytes key) {
        if (key == null) {
            wholeCache = true;
            kept.clear();
            selection = UnaryOperator.identity();
            return removeAll();
        }
        keys.add(key);
        kept.remove(key);
        return removeKey(key);
    }

    /** Locks the whole cache, but removes only the keys that the function selects from each chunk. Returns the number of entries. */
    public final int removeSelected(UnaryOperator<List<Bytes>> selected) {
        wholeCache = true;
        selection = chunk -> Stream.concat(chunk.stream().filter(keys::contains), selected.apply(chunk).stream())
                .distinct()
                .toList();
        return removeAll();
    }

    abstract int removeKey(Bytes key);

    abstract int removeAll();

    /** Leaves the entry of a key in place, unless it is removed again. */
    public final void keep(Bytes key) {
        kept.add(key);
    }

    public final boolean hasLock() {
        return this instanceof SoftLockedUpdate;
    }

    /** Extends the protection if it would end soon. */
    public abstract void renew();

    /**
     * Removes the keys again, or stores their new values. Returns how many it stored.
     *
     * @param onRejection receives the failure for each value that is too large or does not fit
     */
    public abstract int end(Map<Bytes, Fill> fills, Consumer<CacheRejectedException> onRejection);

    /** Returns the condition that nobody else has changed a key after a load timestamp. */
    abstract Condition unchangedSince(Bytes key, long stamp);

    /** Returns a test that a key is absent and unchanged by others since a load timestamp. Repeating it usually sends no message. */
    public final BooleanSupplier watch(Bytes key, long stamp) {
        return new BooleanSupplier() {
            private BooleanSupplier isUntouched = () -> false;

            @Override
            public boolean getAsBoolean() {
                if (isUntouched.getAsBoolean()) {
                    return true;
                }
                BooleanSupplier next = client.watchAbsence(key);
                boolean holds = client.tryWrites(
                                List.of(write(key, unchangedSince(key, stamp), new Mutation.Touch(Expiry.BY_RULE))))
                        .get(0)
                        .held();
                isUntouched = holds ? next : () -> false;
                return holds;
            }
        };
    }

    final Command.Write write(Bytes key, Condition when, Mutation then) {
        return new Command.Write(client.cacheId(), key, when, then);
    }

    final Command.Write put(Bytes key, Fill fill) {
        return write(key, unchangedSince(key, fill.stamp), new Mutation.Put(fill.value, expiry.forCreation()));
    }

    /** Stores values one by one, so that a rejection affects no other, and keeps them. Returns how many it stored. */
    final int storeEach(Map<Bytes, Fill> fills, Consumer<CacheRejectedException> onRejection) {
        int before = kept.size();
        fills.forEach((key, fill) -> {
            try {
                Outcome outcome = client.tryWrites(List.of(put(key, fill))).get(0);
                // Its shard may have applied a command that another shard has rejected.
                Entry present =
                        outcome.existed() ? client.getAllIfAllowed(List.of(key)).get(0) : null;
                if (outcome.held()
                        || (present != null
                                && present.version() == outcome.beforeVersion()
                                && present.value().equals(fill.value))) {
                    kept.add(key);
                }
            } catch (CacheRejectedException e) {
                onRejection.accept(e);
            }
        });
        return kept.size() - before;
    }

    /** Passes the keys of all entries that are not kept to a removal, in chunks. Returns the sum of its results. */
    final int sweep(ToIntFunction<List<Bytes>> removal) {
        return client.sweep(key -> !kept.contains(key), chunk -> removal.applyAsInt(selection.apply(chunk)));
    }

    final int removeNow(List<Bytes> some) {
        return (int)
                client
                        .writeAll(some.stream()
                                .distinct()
                                .map(key -> write(key, Condition.ANY, Mutation.REMOVE))
                                .toList())
                        .stream()
                        .filter(Outcome::existed)
                        .count();
    }
}
