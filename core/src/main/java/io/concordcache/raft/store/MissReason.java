package io.concordcache.raft.store;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Why a lookup in a Hibernate region was a miss. Internal to Concord; applications and other nodes see the labels. */
public enum MissReason {
    /** No cause was observed, as for a first load or a row that does not exist. */
    ABSENT,
    EVICTED(
            "The store evicted entries that were needed again. Raise the region's max-entries or max-bytes, or memory.max if the region is not full."),
    EXPIRED("Entries expired and were needed again. Raise the region's time-to-live, or remove it."),
    LOCKED(Threshold.DOMINANT, "Most rows were read while they were being written. Do not cache them."),
    OUTDATED(
            Threshold.DOMINANT,
            "Writes to their tables outdate most results. Cache only queries on tables that rarely change."),
    OTHER_MAPPING(
            "Instances with another mapping, database or namespace share the region, or its values cannot be decoded. Finish the deployment, or set hibernate.cache.region_prefix."),
    STORE_SLOW("The store did not answer in time. Check its load and the network, or raise read-timeout."),
    STORE_UNAVAILABLE("The store could not be read. Check its health and the application's log."),
    CLEARED(
            "The role was cleared, probably by another instance or an operator. The report of that instance names the cause."),
    CLEARED_BULK_STATEMENT(
            "Bulk or native statements clear the role. Change entities instead, and declare the tables of native statements."),
    CLEARED_SUBQUERY(
            "Writes to a table that a subquery or @Synchronize reads clear the role. Use a formula on one table, or store the result in a column."),
    CLEARED_CASCADE(
            "Cascades in the database clear the role. Map and cache the child table, or let Hibernate cascade."),
    CLEARED_AMBIGUOUS_ID(
            "Writes clear the role, because its keys have several spellings. Use an integer, a UUID or a case-sensitive collation."),
    CLEARED_SHARED_BY_TENANTS(
            Threshold.DOMINANT,
            "Writes to a table that all tenants share clear the role. If that is frequent, do not cache it."),
    CLEARED_UNKNOWN_KEY(
            "Writes clear the role, because no plain columns lead to its key. Join by identifiers, without formulas or custom SQL."),
    CLEARED_ISOLATION(
            "Writes clear the role, because a select of its keys would take locks or fix the snapshot. Load entities before you change them, or use READ COMMITTED with MVCC."),
    CLEARED_MISSING_INDEX(
            "Writes clear the role, because a select of its keys would scan a large table. Create the index that the log names."),
    CLEARED_TOO_MANY_ROWS("Transactions that affect many rows clear the role. Write fewer rows in each."),
    CLEARED_PLAIN_SQL("Changes by plain SQL clear the role. Change fewer rows at a time, or write through Hibernate."),
    CLEARED_EVICTION("The application evicts the whole role. Evict single entries instead."),
    CLEARED_OUTAGE("The role was cleared after an outage. Check the store's health."),
    CLEARED_FEATURE_LEVEL("Writes clear the role at the store's feature level. Run 'concord upgrade finalize'."),
    BYPASSED_INVALIDATE_ONLY(
            "This instance only invalidates. Switch invalidate-only off once all instances use Concord."),
    BYPASSED_MAPPING(
            "The mapping or query cannot be cached, or the database is not identified yet. See the warnings in the log."),
    BYPASSED_VISIBILITY("Sessions may see different rows, as with row-level security. See the warnings in the log."),
    BYPASSED_KEY("The identifier has no reliable cache key. Use a Serializable one, spelled as in the database."),
    BYPASSED_SESSION(
            "Sessions use the root tenant, history or their own JDBC time zone. Use ordinary sessions for frequent reads."),
    BYPASSED_FILTER("An enabled filter applies to these loads. Enable it only where it is needed."),
    BYPASSED_AUTO_FILTER(
            Threshold.ANY,
            "Hibernate never asks the cache for this collection, because @TenantId or an auto-enabled filter applies to it. Remove its @Cache, and read the elements with a cacheable query."),
    BYPASSED_OWN_WRITE("Transactions read what they change. Move frequent reads out of the writing transactions."),
    BYPASSED_ISOLATION(
            "The transaction's isolation level forbids the hit. Use READ COMMITTED or shorter transactions."),
    BYPASSED_SQL_CHANGES("Changes by plain SQL may not have been applied. Check the triggers and the polling lag."),
    BYPASSED_OUTBOX_LEASE("The outbox lease had expired. The application's log names the cause."),
    BYPASSED_FETCH_PLAN("An entity graph or fetch profile needs more than is cached. Cache all that it fetches."),
    BYPASSED_COST("A hit would cost more SQL than a miss. Cache the eager associations, or make them lazy."),
    BYPASSED_UNSAFE_HIT(
            "Hibernate would mishandle a hit for this kind of load. Prefer plain loads and lazy associations."),
    BYPASSED_EXCLUDED_TABLE(
            "The queries read a table that is excluded from the query cache. Do not mark them cacheable.");

    /** The loss that justifies a remedy. */
    private enum Threshold {
        /** For a mapping that rules out every hit. */
        ANY(1, 0),
        SUBSTANTIAL(20, 10),
        /** For the advice to stop caching, which also gives up the hits. */
        DOMINANT(20, 80);

        private final int misses;
        private final int percentOfLookups;

        Threshold(int misses, int percentOfLookups) {
            this.misses = misses;
            this.percentOfLookups = percentOfLookups;
        }
    }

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

    /** Returns whether so many misses for this reason, among all lookups of a role, justify its remedy. */
    boolean deservesRemedy(long misses, long lookups) {
        return remedy != null
                && misses >= threshold.misses
                && 100.0 * misses >= (double) threshold.percentOfLookups * lookups;
    }
}
