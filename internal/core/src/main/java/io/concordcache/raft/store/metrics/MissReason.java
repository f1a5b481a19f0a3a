package io.concordcache.raft.store.metrics;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Why a lookup in a Hibernate region was a miss. Internal to Concord; applications and other nodes see the labels. */
public enum MissReason {
    /** No cause was observed, as for a first load or a row that does not exist. */
    ABSENT,
    /** The client has not waited for the store, which may have the entry. */
    NOT_AWAITED,
    EVICTED(
            "The store evicted entries that were needed again. Raise the region's max-entries or max-bytes, or memory.max if the region is not full. Queries gain only if their tables rarely change."),
    EXPIRED(
            "Entries expired and were needed again. Raise the region's time-to-live. Queries gain only if their tables rarely change."),
    TOO_LARGE(
            Threshold.EACH,
            "A result or collection exceeds limits.value, the region's max-bytes, or the 1,000,000 references of one value. Read it in pages, raise the bound that the report names, or do not cache it."),
    TOO_MANY_ELEMENTS(
            Threshold.EACH,
            "A collection has more elements than their region holds. Raise max-entries of the elements' region, or do not cache the collection."),
    LOCKED(
            Threshold.DOMINANT,
            "Most rows were written while another transaction read them. If that continues, do not cache them."),
    OUTDATED(
            Threshold.DOMINANT,
            "Writes to their tables outdated most results. If that continues, cache only queries on tables that rarely change."),
    OTHER_MAPPING(
            "Entries were from another mapping, namespace or database, or could not be decoded. If that continues, finish the deployment, or follow the warning in the log."),
    STORE_SLOW("The store did not answer in time. If that continues, reduce its latency, or raise read-timeout."),
    /** Counts outlast the outage, which health and alerts report. */
    STORE_UNAVAILABLE,
    /** By another instance or an operator, for an unknown cause. */
    CLEARED,
    CLEARED_BULK_STATEMENT(
            "Bulk or native statements clear all entries. To write a few rows, change their entities instead. Declare the tables of native statements."),
    CLEARED_SUBQUERY(
            "Writes to a table that a subquery or @Synchronize reads clear all entries. Use a formula on one table and a plain key, as in 'from child c where c.parent_id = id', or store the result in a column."),
    CLEARED_CASCADE(
            "Cascades in the database clear all entries. Replace ON DELETE CASCADE with Hibernate's cascade, or follow the warning in the log."),
    CLEARED_AMBIGUOUS_ID(
            "Writes clear all entries, because their keys have several spellings. Use an integer, a UUID, or text with a case-sensitive collation."),
    CLEARED_SHARED_BY_TENANTS(
            Threshold.DOMINANT,
            "Writes to a table that all tenants share clear most entries before they are used. Do not cache this entity or collection."),
    CLEARED_UNKNOWN_KEY(
            "Writes clear all entries, because the affected keys cannot be determined. If a mapping or a missing privilege is the cause, follow the warning in the log."),
    CLEARED_ISOLATION(
            "Writes clear all entries, because a select of their keys could take locks or fix the snapshot. Load entities before you remove them. If the database has MVCC, use READ COMMITTED where it suffices."),
    CLEARED_MISSING_INDEX(
            "Writes clear all entries, because a select of their keys would scan a large table. Create the index that the log names."),
    CLEARED_TOO_MANY_ROWS("Transactions that affect many rows clear all entries. Write fewer rows in each."),
    CLEARED_PLAIN_SQL(
            Threshold.DOMINANT,
            "Writes by plain SQL that name no key clear most entries before they are used. Do not cache this entity or collection."),
    CLEARED_EVICTION("The application evicts all entries. Evict by id, and only after changes by other programs."),
    /** The outage is over by then. */
    CLEARED_OUTAGE,
    /** Also counts the suspension that follows. The warning in the log has the advice. */
    CLEARED_WRONG_HIT,

    BYPASSED_INVALIDATE_ONLY(
            "This instance only invalidates. Switch invalidate-only off once all instances use Concord with the same mapping."),
    BYPASSED_MAPPING(
            "The mapping or query cannot be cached, or the database was not identified. If that continues, follow the warning in the log."),
    BYPASSED_UNKNOWN_INPUT(
            "The SQL has an input that no write announces, such as the clock. The application's log and CacheReport name it. Pass it as a parameter, map its table, or do not cache this."),
    BYPASSED_VISIBILITY(
            "Sessions may see different rows, as with row-level security. If that continues, follow the warning in the log."),
    BYPASSED_KEY(
            "The identifier or query parameter has no reliable cache key. Use one that Java serialization writes whole, spelled as in the database."),
    BYPASSED_SESSION(
            "Sessions use the root tenant, history or their own JDBC time zone. Use ordinary sessions for the reads that need none of these."),
    BYPASSED_FILTER("An enabled filter applies to these loads. Enable it only where it is needed."),
    BYPASSED_AUTO_FILTER(
            Threshold.ANY,
            "Hibernate never asks the cache for this collection, because @TenantId or an auto-enabled filter applies to it. Remove its @Cache, and read the elements with a cacheable query."),
    /** The same read after the commit would often miss too. */
    BYPASSED_OWN_WRITE,
    BYPASSED_ISOLATION(
            "The transaction's isolation level forbids the hit. Use READ COMMITTED where it suffices, if the database has it."),
    BYPASSED_SQL_CHANGES(
            "Changes by plain SQL were not recorded, or not applied in time. If that continues, fix the cause that the log names."),
    /** Usually follows from an outage too, and has its own alert. */
    BYPASSED_OUTBOX_LEASE,
    /** Follows from an outage of the database, or lasts only while a start or a schema change is checked. */
    BYPASSED_DATABASE_CHECK,
    /** A part of the entity graph or fetch profile has no entry now, or hits cannot reproduce it. */
    BYPASSED_FETCH_PLAN,
    /** A hit would cost more SQL than a miss, as when the elements of a collection have no entries now. */
    BYPASSED_COST,
    BYPASSED_UNCACHED_ASSOCIATION(
            "A hit would need SQL for associated data that is not cacheable. Also cache the elements, the eager associations, and what an entity graph fetches. An inverse one-to-one also needs hibernate.cache.use_query_cache=true."),
    /** Hibernate would mishandle a hit. The causes have no remedy in common, and some cost no SQL. */
    BYPASSED_UNSAFE_HIT,
    BYPASSED_EXCLUDED_TABLE(
            "The SQL reads a table that is excluded from caching. Do not mark queries on it cacheable."),

    // The following are counted only for a select, and never for a role.
    UNCACHED_QUERY(
            "The query is not cached. Give it the hint org.hibernate.cacheable and set hibernate.cache.use_query_cache=true, or set hibernate.cache.concord.automatic=true."),
    UNCACHED_MAPPING(
            "The entity or collection is not cached. Annotate it with @Cache, or set hibernate.cache.concord.automatic=true."),
    /** Automatic caching has left the select out. */
    NOT_ADMITTED,
    /** As for a lock, a refresh, a cursor, or a cache mode without reads. */
    NOT_ASKED;

    /** The loss that justifies a remedy. */
    private enum Threshold {
        /** For a mapping that rules out every hit. */
        ANY,
        /** For a read so large that one miss is a substantial loss. */
        EACH,
        SUBSTANTIAL,
        /** For the advice to stop caching, which also gives up the hits. */
        DOMINANT
    }

    private static final int MIN_MISSES = 20;

    private final Threshold threshold;
    private final @Nullable String remedy;

    MissReason() {
        this(null);
    }

    MissReason(@Nullable String remedy) {
        this(Threshold.SUBSTANTIAL, remedy);
    }

    MissReason(Threshold threshold, @Nullable String remedy) {
        this.threshold = threshold;
        this.remedy = remedy;
    }

    /** Returns the reason with a label, or null if this release does not know it. */
    public static @Nullable MissReason ofLabel(String label) {
        return Arrays.stream(values())
                .filter(each -> each.label().equals(label))
                .findFirst()
                .orElse(null);
    }

    /** Returns the name in reports, meters and messages, such as {@code cleared-subquery}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns what happened and what to change, or null if no change is known to help. */
    public @Nullable String remedy() {
        return remedy;
    }

    /** Returns whether so many misses for this reason justify its remedy, given the hits and all lookups of a role. */
    public boolean deservesRemedy(long misses, long hits, long lookups) {
        double share = (double) misses / lookups;
        return remedy != null
                && switch (threshold) {
                    case ANY -> hits == 0;
                    case EACH -> true;
                    case SUBSTANTIAL -> misses >= MIN_MISSES && share >= 0.1;
                    case DOMINANT -> misses >= MIN_MISSES && share >= 0.5 && misses / 4 >= hits;
                };
    }
}
