package io.concordcache.raft.evict;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy.Eviction;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The eviction policy of one bounded cache: Caffeine's W-TinyLFU (Einziger, Friedman and Manes, 2017).
 *
 * <p>Until the byte limit is reached, entries are counted and not weighed. A weighted cache keeps half as much history,
 * because Caffeine sizes its sketch by the number of entries when it is half full; that costs up to 1.7 points of hit
 * ratio. Once the byte limit is reached, an entry weighs the larger of its shares of the two bounds, so that both hold.
 *
 * <p>The memory budget {@link #shrink}s the capacity below the bounds, so that the same policy chooses its victims,
 * until the capacity is {@link #restore}d. A move can leave a partition above its share of the bounds; it then keeps
 * that size as its capacity until it is {@link #trim}med.
 */
final class EvictionPolicy {
    /** The weight of a small entry; large enough that rounding does not matter. */
    private static final double UNIT = 1 << 10;

    private static final double LEAST_ENTRY_BYTES = 64;

    /** A smaller cache keeps its full capacity: it would evict most new entries at once. */
    private static final int MIN_SHRUNK_ENTRIES = 64;

    /** A reduced capacity is reviewed whenever the number of writes reaches the number of entries divided by this. */
    private static final int REVIEW_SHARE = 16;

    /** How many of the coldest entries are sampled to represent the cache. */
    private static final int COLD_SAMPLE = 8;

    /** The approximate heap of an entry without its key and value; it only sizes the steps of {@link #shrink}. */
    private static final int ENTRY_OVERHEAD = 256;

    private final EvictionListener listener;
    private final long cacheId;
    private final List<Command.Write> victims = new ArrayList<>();

    private CacheDefinition definition;
    private double total;
    private Cache<Bytes, TrackedEntry> entries;
    private boolean weighted;
    private long bytes;

    private long peakEntries;
    /** Whether the capacity is below the bounds. */
    private boolean isShrunk;

    private long writesSinceReview;

    /** The size after the last move, in the unit of the capacity, which is at least this; otherwise 0. */
    private long kept;

    private static final class TrackedEntry {
        final long version;
        final int bytes;
        /** The timestamp of the last write or read. */
        long usedAt;

        TrackedEntry(long version, int bytes) {
            this.version = version;
            this.bytes = bytes;
            this.usedAt = version;
        }
    }

    EvictionPolicy(CacheInfo info, EvictionListener listener) {
        this.listener = listener;
        cacheId = info.id();
        definition = info.definition();
        total = total(definition);
        weighted = definition.maxEntries() == CacheDefinition.UNBOUNDED;
        entries = weighted ? byWeight() : byCount();
    }

    /** Returns a total weight at which the smallest entry weighs UNIT or less, and the largest still fits an int. */
    private static double total(CacheDefinition of) {
        return UNIT * Math.ceil(Math.min((double) of.maxEntries(), of.maxBytes() / LEAST_ENTRY_BYTES));
    }

    /** Applies new bounds; returns the resulting evictions. */
    synchronized List<Command.Write> setBounds(CacheDefinition now) {
        boolean isSame = now.maxEntries() == definition.maxEntries() && now.maxBytes() == definition.maxBytes();
        restore();
        definition = now;
        if (isSame) {
            return List.of();
        }
        kept = 0;
        total = total(now);
        if (weighted || now.maxEntries() == CacheDefinition.UNBOUNDED) {
            switchToWeights();
        } else {
            eviction().setMaximum(now.maxEntries());
            if (bytes > now.maxBytes()) {
                switchToWeights();
            }
        }
        return drainVictims();
    }

    /** Records the changes of a move, applies the new share of the bounds, and evicts nothing. */
    synchronized void absorb(Stream<Change> changes, CacheDefinition share) {
        isShrunk = false;
        kept = Long.MAX_VALUE;
        eviction().setMaximum(capacity());
        changes.forEachOrdered(this::track);
        boolean wasWeighted = weighted;
        boolean isSame = share.equals(definition);
        definition = share;
        total = total(share);
        weighted = share.maxEntries() == CacheDefinition.UNBOUNDED || bytes > share.maxBytes();
        if (weighted != wasWeighted || (weighted && !isSame)) {
            rebuild();
        }
        kept = size();
        eviction().setMaximum(capacity());
    }

    /** Enforces the bounds after {@link #absorb}; returns the resulting evictions. */
    synchronized List<Command.Write> trim() {
        kept = 0;
        if (eviction().getMaximum() > capacity()) {
            eviction().setMaximum(capacity());
        }
        return drainVictims();
    }

    private long capacity() {
        return Math.max(kept, weighted ? (long) total : definition.maxEntries());
    }

    private Cache<Bytes, TrackedEntry> byCount() {
        return Caffeine.newBuilder()
                .maximumSize(capacity())
                .executor(Runnable::run)
                .evictionListener(this::onEviction)
                .build();
    }

    private Cache<Bytes, TrackedEntry> byWeight() {
        return Caffeine.newBuilder()
                .maximumWeight(capacity())
                .weigher((Bytes key, TrackedEntry entry) -> weight(entry.bytes))
                .executor(Runnable::run)
                .evictionListener(this::onEviction)
                .build();
    }

    private int weight(long size) {
        double weight = Math.max(total / definition.maxEntries(), size * (total / definition.maxBytes()));
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, weight));
    }

    private void onEviction(@Nullable Bytes key, @Nullable TrackedEntry entry, RemovalCause cause) {
        TrackedEntry victim = Objects.requireNonNull(entry);
        bytes -= victim.bytes;
        victims.add(new Command.Write(
                cacheId, Objects.requireNonNull(key), new Condition.VersionIs(victim.version), Mutation.EVICT));
    }

    /** Records reads that happened after this timestamp. */
    synchronized void recordReads(List<Bytes> keys, long stamp) {
        for (Bytes key : keys) {
            TrackedEntry entry = entries.getIfPresent(key);
            if (entry != null) {
                entry.usedAt = stamp + 1;
            }
        }
    }

    synchronized boolean isEvictableForBudget() {
        return definition.isEvictableForBudget();
    }

    /** Returns the timestamp of the last use of the next victims; empty if there are none. */
    synchronized OptionalLong coldestUse() {
        return eviction().coldest(COLD_SAMPLE).values().stream()
                .mapToLong(entry -> entry.usedAt)
                .min();
    }

    /**
     * Evicts about this many bytes of heap: at least one entry if there is any, and about {@code maxVictims} at most.
     */
    synchronized List<Command.Write> shrink(long heapBytes, int maxVictims) {
        long count = entries.estimatedSize();
        if (count == 0) {
            return List.of();
        }
        double share = Math.min((double) heapBytes / (bytes + count * ENTRY_OVERHEAD), (double) maxVictims / count);
        long size = size();
        eviction().setMaximum(Math.max(0, size - Math.max(1, (long) (size * share))));
        entries.cleanUp();
        isShrunk = true;
        List<Command.Write> taken = drainVictims();
        if (entries.estimatedSize() < MIN_SHRUNK_ENTRIES) {
            restore();
        }
        return taken;
    }

    /** Lets the cache grow to its bounds again. */
    synchronized void restore() {
        if (isShrunk) {
            isShrunk = false;
            eviction().setMaximum(capacity());
        }
    }

    /** Returns whether the capacity is reduced and due for review; if so, restarts the count of writes. */
    synchronized boolean takeReview() {
        if (!isShrunk || writesSinceReview < entries.estimatedSize() / REVIEW_SHARE) {
            return false;
        }
        writesSinceReview = 0;
        return true;
    }

    /** Returns the size in the unit of the capacity. */
    private long size() {
        return weighted ? eviction().weightedSize().orElseThrow() : entries.estimatedSize();
    }

    private Eviction<Bytes, TrackedEntry> eviction() {
        return entries.policy().eviction().orElseThrow();
    }

    /** Records reads and a subsequent change; returns the resulting evictions. */
    synchronized List<Command.Write> apply(Change change, List<Bytes> readsBefore) {
        recordReads(readsBefore, change.stamp() - 1);
        track(change);
        if (!weighted && bytes > definition.maxBytes()) {
            switchToWeights();
        }
        return change.kind() == Change.Kind.CLEARED ? trim() : drainVictims();
    }

    private void track(Change change) {
        switch (change.kind()) {
            case CREATED, UPDATED, ATTACHED -> {
                Entry entry = Objects.requireNonNull(change.after());
                put(
                        change.key(),
                        new TrackedEntry(
                                entry.version(),
                                change.key().length() + entry.value().length()));
            }
            case REMOVED, EXPIRED, EVICTED, DETACHED -> {
                TrackedEntry gone = entries.asMap().remove(change.key());
                bytes -= gone == null ? 0 : gone.bytes;
            }
            case CLEARED -> {
                entries.invalidateAll();
                bytes = 0;
            }
            case TOUCHED, DESTROYED, SLOTS_RELEASED, SLOTS_ACTIVATED, SLOTS_CLEARED -> {}
        }
    }

    private List<Command.Write> drainVictims() {
        if (Footprint.isSparse(entries.estimatedSize(), peakEntries)) {
            long capacity = eviction().getMaximum();
            rebuild();
            eviction().setMaximum(capacity);
        }
        if (victims.isEmpty()) {
            return List.of();
        }
        boolean isByCount = !weighted || entries.estimatedSize() + victims.size() > definition.maxEntries();
        listener.evicting(
                definition,
                isShrunk ? EvictionCause.MEMORY : isByCount ? EvictionCause.MAX_ENTRIES : EvictionCause.MAX_BYTES,
                victims.size());
        List<Command.Write> taken = List.copyOf(victims);
        victims.clear();
        return taken;
    }

    private void put(Bytes key, TrackedEntry entry) {
        writesSinceReview++;
        bytes += entry.bytes;
        TrackedEntry before = entries.asMap().put(key, entry);
        bytes -= before == null ? 0 : before.bytes;
        peakEntries = Math.max(peakEntries, entries.estimatedSize());
    }

    /** Switches to eviction by weight. */
    private void switchToWeights() {
        kept = (long) (kept * (total / definition.maxEntries()));
        weighted = true;
        isShrunk = false;
        rebuild();
    }

    /** Copies the entries to new tables, coldest first, so that they are still evicted first. */
    private void rebuild() {
        Cache<Bytes, TrackedEntry> rebuilt = weighted ? byWeight() : byCount();
        entries = eviction().coldest(coldestFirst -> {
            coldestFirst.forEachOrdered(entry -> rebuilt.put(entry.getKey(), entry.getValue()));
            return rebuilt;
        });
        peakEntries = entries.estimatedSize();
    }
}
