package io.concordcache.hibernate.config;

import java.util.List;

/** The names of the second-level cache's settings, without their prefix. Usable without Hibernate on the class path. */
public final class SettingNames {
    static final String AUTOMATIC = "automatic";
    static final String URI_KEY = "uri";
    static final String STORE = "store";
    static final String MISSING_REGION = "missing-region";
    static final String ON_UNAVAILABLE = "on-unavailable";
    static final String LOCK_TIMEOUT = "lock-timeout";
    static final String AWAIT_UNLOCK = "await-unlock";
    static final String STANDING_LOCKS = "standing-locks";
    static final String READ_TIMEOUT = "read-timeout";
    static final String OUTBOX_POLL = "outbox-poll";
    static final String OUTBOX_LEASE = "outbox-lease";
    static final String SQL_CHANGES = "sql-changes";
    static final String SQL_CHANGES_TABLES = "sql-changes-tables";
    static final String MAX_STALENESS = "max-staleness";
    static final String VERIFY = "verify";
    static final String ON_WRONG_HIT = "on-wrong-hit";
    static final String SOLE_WRITER = "sole-writer";
    static final String NAMESPACE = "namespace";
    static final String DATABASE = "database";
    static final String ISOLATION = "isolation";
    static final String REPLICA_LAG = "replica-lag";
    static final String ROW_LEVEL_SECURITY = "row-level-security";
    static final String HIDDEN_TRIGGERS = "hidden-triggers";
    static final String QUERY_EXCLUDED_TABLES = "query-excluded-tables";
    static final String INVALIDATE_ONLY = "invalidate-only";
    static final String TRANSACTIONAL = "transactional";
    static final String FILTER = "serialization-filter";
    static final String ALLOW = "serialization-allow";
    static final String TIME_TO_LIVE = "time-to-live";
    static final String MAX_ENTRIES = "max-entries";
    static final String NEAR_CACHE = "near-cache-max-entries";

    /** The settings of a session factory. */
    public static final List<String> GLOBAL = List.of(
            AUTOMATIC,
            URI_KEY,
            STORE,
            MISSING_REGION,
            ON_UNAVAILABLE,
            LOCK_TIMEOUT,
            AWAIT_UNLOCK,
            STANDING_LOCKS,
            READ_TIMEOUT,
            OUTBOX_POLL,
            OUTBOX_LEASE,
            SQL_CHANGES,
            SQL_CHANGES_TABLES,
            MAX_STALENESS,
            VERIFY,
            ON_WRONG_HIT,
            SOLE_WRITER,
            NAMESPACE,
            DATABASE,
            ISOLATION,
            REPLICA_LAG,
            ROW_LEVEL_SECURITY,
            HIDDEN_TRIGGERS,
            QUERY_EXCLUDED_TABLES,
            INVALIDATE_ONLY,
            TRANSACTIONAL,
            FILTER,
            ALLOW);

    /** The settings that may follow the name or kind of a region. */
    public static final List<String> PER_REGION = List.of(TIME_TO_LIVE, MAX_ENTRIES, NEAR_CACHE);

    private SettingNames() {}
}
