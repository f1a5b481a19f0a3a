package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a statement from sending more loads to one open region than that holds, by giving it a {@link LoadBudget}. See
 * docs/adr/0057-reads-that-are-too-large.md. Thread-safe.
 */
public final class LoadLimiter {
    /** Only the loads of a statement beyond this many are counted, so ordinary reads need no budget. */
    public static final int FREE_LOADS = 1_000;

    private static final int MAX_REMEMBERED = 256;

    /** A power of two. A full region keeps about this many new entries before it decides on their admission. */
    private static final int RECENT_SKIPS = 256;

    /** A skipped load, with the counter of its statement. */
    private record Skip(int keyHash, AtomicLong missedKeys) {}

    private final RegionContext context;
    private final RegionHandle region;
    private final RegionInspector inspector;
    private final RegionWriter writer;

    /** By the statement's fingerprint. A run takes its entry out, and puts it back only if it is still too large. */
    private final Map<Long, LoadBudget.Overflow> overflows = new ConcurrentHashMap<>();

    /** By the key's hash code. Null until a load is skipped. */
    private volatile @Nullable AtomicReferenceArray<@Nullable Skip> recentSkips;

    private final AtomicLong limitedReads = new AtomicLong();
    private volatile LoadBudget.@Nullable Overflow lastOverflow;

    LoadLimiter(RegionContext context, RegionHandle region, RegionInspector inspector, RegionWriter writer) {
        this.context = context;
        this.region = region;
        this.inspector = inspector;
        this.writer = writer;
    }

    /** Returns the TTL of a new entry, as of about a minute ago. */
    long ttlMillis() {
        inspector.checkBounds();
        return inspector.bounds().ttlMillis();
    }

    /** Counts a load, and returns false if it is to be skipped. The region then has no entry that the load would have replaced. */
    public boolean admits(SharedSessionContractImplementor session, Bytes key) {
        SessionReads reads = TransactionSync.of(session).reads();
        SessionReads.Query source = reads.source();
        if (source == null || source.countLoad() <= FREE_LOADS) {
            return true;
        }
        Run run = (Run) source.budget(region);
        if (run == null) {
            run = new Run(source.fingerprint(session.getTenantIdentifier()));
            source.setBudget(region, run);
        }
        return run.admits(reads, key);
    }

    /** Returns whether a load of the key would be skipped now. */
    public boolean excludes(SharedSessionContractImplementor session, Bytes key) {
        Run run = runOf(session);
        return run != null && run.excludes(key);
    }

    /** Notices a job that looks up the rows of its cursor as it gets them. Even a full region serves those. */
    void onAbsent(Bytes key) {
        AtomicReferenceArray<@Nullable Skip> skips = recentSkips;
        Skip skip = skips == null ? null : skips.get(indexOf(key));
        if (skip != null && skip.keyHash == key.hashCode()) {
            skip.missedKeys.incrementAndGet();
        }
    }

    private void recordSkip(Bytes key, AtomicLong missedKeys) {
        AtomicReferenceArray<@Nullable Skip> skips = recentSkips;
        if (skips == null) {
            skips = new AtomicReferenceArray<>(RECENT_SKIPS);
            recentSkips = skips;
        }
        skips.set(indexOf(key), new Skip(key.hashCode(), missedKeys));
    }

    private static int indexOf(Bytes key) {
        return key.hashCode() & (RECENT_SKIPS - 1);
    }

    /** Records that a load was sent, or will be after the commit. */
    public void onSent(SharedSessionContractImplementor session, Bytes key, Bytes value) {
        Run run = runOf(session);
        if (run != null) {
            run.budget.onSent(key, value);
        }
    }

    private @Nullable Run runOf(SharedSessionContractImplementor session) {
        SessionReads.Query source = TransactionSync.of(session).reads().source();
        return source != null && source.budget(region) instanceof Run run ? run : null;
    }

    /** Returns whether at least two of so many distinct keys are certain to be absent. Is false up to {@link #FREE_LOADS}. */
    public boolean cannotHold(int keys) {
        if (keys <= FREE_LOADS || keys - 2 < inspector.bounds().maxEntries()) {
            return false;
        }
        inspector.refreshLater();
        return true;
    }

    /** Describes the statements that were limited, unless the bounds have changed since. */
    public Optional<String> finding() {
        LoadBudget.Overflow last = lastOverflow;
        return last == null || !last.bounds().equals(inspector.bounds())
                ? Optional.empty()
                : Optional.of(describe(last) + " (reads so far: " + limitedReads.get() + ")");
    }

    private String describe(LoadBudget.Overflow overflow) {
        return "One statement loads more entries than region " + region.getName() + " holds with "
                + overflow.bounds().describe(overflow.entryBytes())
                + ", so the further entries are not cached in that region. Raise that bound if the rows are read again; otherwise use CacheStoreMode.BYPASS for this read";
    }

    /** One execution of a statement. Confined to the session's thread. */
    private final class Run implements SessionReads.Budget {
        private final long fingerprint;
        private final LoadBudget budget;
        private @Nullable CompletableFuture<RegionInspector.@Nullable Contents> listing;

        /** The first load that may start a listing. */
        private long nextListing;

        private boolean isRemembered;

        /** Counts the skipped keys that were looked up right afterwards. */
        private final AtomicLong missedKeys = new AtomicLong();

        Run(long fingerprint) {
            this.fingerprint = fingerprint;
            budget = new LoadBudget(inspector.bounds(), overflows.remove(fingerprint));
        }

        boolean admits(SessionReads reads, Bytes key) {
            long number = budget.count(key);
            if (budget.needsContents()) {
                fetchContents(reads, number);
            }
            if (!excludes(key)) {
                if (number % FREE_LOADS == 0) {
                    inspector.checkBounds();
                    budget.onBounds(inspector.bounds());
                }
                return true;
            }
            budget.onSkipped();
            recordSkip(key, missedKeys);
            LoadBudget.Overflow overflow = isRemembered ? null : budget.overflow();
            if (overflow != null) {
                isRemembered = true;
                remember(overflow);
            }
            return false;
        }

        boolean excludes(Bytes key) {
            return budget.excludes(key) && !budget.isReadBack(missedKeys.get());
        }

        private void fetchContents(SessionReads reads, long number) {
            if (listing == null && number >= nextListing) {
                // First the writes in flight, so that one which completes meanwhile is in the listing.
                Set<Bytes> keys = new HashSet<>(writer.pendingKeys());
                keys.addAll(reads.deferredKeys(region));
                listing = inspector.list(keys);
            }
            if (listing != null && listing.isDone()) {
                RegionInspector.Contents contents = listing.isCompletedExceptionally() ? null : listing.join();
                listing = null;
                if (contents == null) {
                    nextListing = 2 * number + FREE_LOADS;
                } else {
                    budget.onContents(contents.bounds(), contents.keys());
                }
            }
        }

        private void remember(LoadBudget.Overflow overflow) {
            if (overflows.size() >= MAX_REMEMBERED) {
                overflows.clear();
            }
            overflows.put(fingerprint, overflow);
            limitedReads.incrementAndGet();
            lastOverflow = overflow;
            context.warnOnce(describe(overflow));
        }
    }
}
