package io.concordcache.hibernate.config;

import static io.concordcache.hibernate.config.SettingNames.ALLOW;
import static io.concordcache.hibernate.config.SettingNames.AUTOMATIC;
import static io.concordcache.hibernate.config.SettingNames.AWAIT_UNLOCK;
import static io.concordcache.hibernate.config.SettingNames.DATABASE;
import static io.concordcache.hibernate.config.SettingNames.FILTER;
import static io.concordcache.hibernate.config.SettingNames.GLOBAL;
import static io.concordcache.hibernate.config.SettingNames.HIDDEN_TRIGGERS;
import static io.concordcache.hibernate.config.SettingNames.INVALIDATE_ONLY;
import static io.concordcache.hibernate.config.SettingNames.ISOLATION;
import static io.concordcache.hibernate.config.SettingNames.LOCK_TIMEOUT;
import static io.concordcache.hibernate.config.SettingNames.MAX_ENTRIES;
import static io.concordcache.hibernate.config.SettingNames.MAX_STALENESS;
import static io.concordcache.hibernate.config.SettingNames.MISSING_REGION;
import static io.concordcache.hibernate.config.SettingNames.NAMESPACE;
import static io.concordcache.hibernate.config.SettingNames.NEAR_CACHE;
import static io.concordcache.hibernate.config.SettingNames.ON_UNAVAILABLE;
import static io.concordcache.hibernate.config.SettingNames.ON_WRONG_HIT;
import static io.concordcache.hibernate.config.SettingNames.OUTBOX_LEASE;
import static io.concordcache.hibernate.config.SettingNames.OUTBOX_POLL;
import static io.concordcache.hibernate.config.SettingNames.PER_REGION;
import static io.concordcache.hibernate.config.SettingNames.QUERY_EXCLUDED_TABLES;
import static io.concordcache.hibernate.config.SettingNames.READ_TIMEOUT;
import static io.concordcache.hibernate.config.SettingNames.REPLICA_LAG;
import static io.concordcache.hibernate.config.SettingNames.ROW_LEVEL_SECURITY;
import static io.concordcache.hibernate.config.SettingNames.SOLE_WRITER;
import static io.concordcache.hibernate.config.SettingNames.SQL_CHANGES;
import static io.concordcache.hibernate.config.SettingNames.SQL_CHANGES_TABLES;
import static io.concordcache.hibernate.config.SettingNames.STANDING_LOCKS;
import static io.concordcache.hibernate.config.SettingNames.STORE;
import static io.concordcache.hibernate.config.SettingNames.TIME_TO_LIVE;
import static io.concordcache.hibernate.config.SettingNames.TRANSACTIONAL;
import static io.concordcache.hibernate.config.SettingNames.URI_KEY;
import static io.concordcache.hibernate.config.SettingNames.VERIFY;

import io.concordcache.hibernate.mapping.SqlNames;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.DefinitionSource;
import io.concordcache.raft.config.Durations;
import io.concordcache.raft.config.SettingsHolder;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.text.Switches;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The parsed {@code hibernate.cache.concord.*} settings of one session factory. Unknown settings are rejected.
 *
 * @param automatic whether entities, collections, natural ids and recurring queries are cached without annotations or hints; false by default
 * @param uri the store's URI: {@code concord:local} (the default) for a single node, {@code concord:local?members=…}
 *     for a cluster member, {@code concord://host:port,…} for a client, or {@code concord:file:…}. A JCache manager
 *     with the same URI shares the store
 * @param hasExplicitUri false if the URI is the default. The store is then private to this session factory, unless the
 *     environment makes it a cluster member or gives it a directory
 * @param store a running store to use instead of the URI, given directly or as a {@link StoreHolder}; it is not closed
 * @param storeSettings the settings of the cache manager that was given as the store; null for any other store
 * @param missingRegion what to do if a region does not exist in the store
 * @param onUnavailable what happens to a transaction whose locks are not acknowledged
 * @param lockTimeout the time after which a soft lock expires, in case its holder has crashed; loads are rejected for
 *     the same time again. If too short, a transaction that takes longer from flush to commit is rolled back. If too
 *     long, a crashed transaction's rows stay uncached for that long. 1 s to 1 h, default 60 s
 * @param awaitUnlock whether a commit returns only when its new state is cached; null by default, for true on a single node and false on a cluster
 * @param standingLocks whether a node of a cluster keeps the query spaces of unqueried tables locked while it writes them; true by default
 * @param readTimeout how long a read waits for a cluster: 1 ms to 1 m, {@link ReadDeadline#ADAPTIVE} (the default), or null for the
 *     operation timeout. If too short, hits are lost
 * @param outboxPoll how often a node polls the outbox under {@link LockFailurePolicy#OUTBOX}. 50 ms to 1 m, default 1 s
 * @param leaseMode whether hits need a lease in the database, which commits through the outbox wait for; off by default
 * @param sqlChanges the invalidation of changes by plain SQL; off by default
 * @param verify the comparison of hits with the database
 * @param namespace separates application versions that run side by side: values from another namespace are misses, but
 *     its writes still invalidate. Empty by default
 * @param database names the database in place of the identity that it reports; values from another database are misses. Empty by default
 * @param visibility the handling of isolation levels, read replicas, triggers and row-level security
 * @param queryExcludedTables the normalized names of tables whose queries are never served from the cache, and whose changes therefore lock no query space.
 *     Automatic caching also leaves out the roles that read them
 * @param invalidateOnly true to invalidate on writes, but neither read nor store values. For the first phase of a
 *     rolling upgrade that enables caching for existing entities
 * @param transactional how to treat the access type {@code TRANSACTIONAL}, which a replicated cache cannot provide
 * @param filter the deserialization filter mode; null to use that of the store's settings
 * @param allowedClasses patterns of classes allowed in values, in addition to the entities' attribute types
 * @param perRegion the unparsed per-region settings, without the prefix
 * @param inherited the caches of a replaced region factory; null if there is none
 */
public record RegionSettings(
        boolean automatic,
        URI uri,
        boolean hasExplicitUri,
        @Nullable CacheStore store,
        @Nullable ConcordSettings storeSettings,
        MissingRegion missingRegion,
        LockFailurePolicy onUnavailable,
        Duration lockTimeout,
        @Nullable Boolean awaitUnlock,
        boolean standingLocks,
        @Nullable Duration readTimeout,
        Duration outboxPoll,
        LeaseMode leaseMode,
        SqlChangeSettings sqlChanges,
        VerifySettings verify,
        String namespace,
        String database,
        DatabaseSettings visibility,
        List<String> queryExcludedTables,
        boolean invalidateOnly,
        Transactional transactional,
        @Nullable FilterMode filter,
        List<String> allowedClasses,
        Map<String, String> perRegion,
        @Nullable ReplacedCaches inherited) {

    /** The values of {@code missing-region}. */
    public enum MissingRegion {
        CREATE,
        CREATE_WARN,
        FAIL
    }

    /** The values of {@code transactional}. */
    public enum Transactional {
        /** Uses {@code READ_WRITE} instead, and logs a warning. */
        READ_WRITE,
        REJECT
    }

    /** The kind of data in a region. A setting can apply to all regions of a kind. */
    public enum Kind {
        ENTITY,
        COLLECTION,
        NATURAL_ID,
        QUERY,
        TIMESTAMPS;

        String settingName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public static final String PREFIX = "hibernate.cache.concord.";

    public static final String SQL_CHANGES_NAME = PREFIX + SQL_CHANGES;

    private static final long DEFAULT_ENTRIES = 10_000;
    private static final Duration SHORTEST_LOCK = Duration.ofSeconds(1);
    private static final Duration LONGEST_LOCK = Duration.ofHours(1);
    private static final Duration SHORTEST_POLL = Duration.ofMillis(50);
    private static final Duration LONGEST_POLL = Duration.ofMinutes(1);

    /**
     * Parses the settings from Hibernate's properties.
     *
     * @throws CacheException if a setting is unknown or invalid; the message names it and the allowed values
     */
    public static RegionSettings of(Map<String, Object> all) {
        Map<String, Object> ours = new TreeMap<>();
        all.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                ours.put(key.substring(PREFIX.length()), value);
            }
        });
        Map<String, String> ofRegions = new TreeMap<>();
        ours.forEach((key, value) -> {
            String last = key.substring(key.lastIndexOf('.') + 1);
            if (!GLOBAL.contains(key)) {
                if (!PER_REGION.contains(last)) {
                    throw new CacheException("unknown setting " + PREFIX + key + MisplacedSettings.adviceFor(key)
                            + "; known settings are "
                            + String.join(", ", GLOBAL) + ", and for regions " + String.join(", ", PER_REGION)
                            + " (" + PREFIX + "<region>.time-to-live)");
                }
                ofRegions.put(key, String.valueOf(value));
            }
        });
        RegionSettings settings = new RegionSettings(
                isAutomatic(all),
                parse(ours, URI_KEY, URI.create("concord:local"), URI::create, "a URI such as concord:local"),
                ours.get(URI_KEY) != null,
                store(ours.get(STORE)),
                ours.get(STORE) instanceof SettingsHolder holder ? holder.settings() : null,
                parseEnum(ours, MISSING_REGION, MissingRegion.CREATE),
                parseEnum(ours, ON_UNAVAILABLE, LockFailurePolicy.FAIL),
                parse(ours, LOCK_TIMEOUT, Duration.ofSeconds(60), between(SHORTEST_LOCK, LONGEST_LOCK), "1s to 1h"),
                ours.get(AWAIT_UNLOCK) == null
                        ? null
                        : parse(ours, AWAIT_UNLOCK, true, Switches::parse, "true or false"),
                parse(ours, STANDING_LOCKS, true, Switches::parse, "true or false"),
                parseReadTimeout(ours.get(READ_TIMEOUT)),
                parse(ours, OUTBOX_POLL, Duration.ofSeconds(1), between(SHORTEST_POLL, LONGEST_POLL), "50ms to 1m"),
                parseOutboxLease(ours),
                parseSqlChanges(ours),
                parseVerify(ours),
                parse(ours, NAMESPACE, "", Function.identity(), "a word"),
                parse(ours, DATABASE, "", String::strip, "a name"),
                new DatabaseSettings(
                        parseEnum(ours, ISOLATION, DatabaseSettings.Handling.RESPECT),
                        parse(
                                ours,
                                REPLICA_LAG,
                                Duration.ofMinutes(1),
                                between(Duration.ZERO, Duration.ofDays(1)),
                                "0s to 1d"),
                        parseEnum(ours, ROW_LEVEL_SECURITY, DatabaseSettings.Handling.RESPECT),
                        parseEnum(ours, HIDDEN_TRIGGERS, DatabaseSettings.Handling.RESPECT)),
                parse(
                        ours,
                        QUERY_EXCLUDED_TABLES,
                        List.of(),
                        text -> list(text).stream().map(SqlNames::normalize).toList(),
                        "table names, separated by commas"),
                parse(ours, INVALIDATE_ONLY, false, Switches::parse, "true or false"),
                parseEnum(ours, TRANSACTIONAL, Transactional.READ_WRITE),
                ours.get(FILTER) == null ? null : parseEnum(ours, FILTER, FilterMode.DEFAULT),
                parse(
                        ours,
                        ALLOW,
                        List.of(),
                        RegionSettings::list,
                        "class names, com.acme.* or com.acme.**, separated by commas"),
                ofRegions,
                all.get(ReplacedCaches.PROPERTY) instanceof ReplacedCaches limits ? limits : null);
        ofRegions.keySet().forEach(key -> settings.check(key));
        return settings;
    }

    /**
     * Checks the settings that name tables against the normalized names of the mapped tables.
     *
     * @throws CacheException if a table is unknown
     */
    public void checkTables(Set<String> mapped) {
        for (String table : queryExcludedTables) {
            if (!mapped.contains(table)) {
                throw new CacheException(PREFIX + QUERY_EXCLUDED_TABLES + " names '" + table
                        + "', which is not a mapped table; the tables are " + mapped);
            }
        }
    }

    private static @Nullable Duration parseReadTimeout(@Nullable Object value) {
        try {
            return value == null
                    ? ReadDeadline.ADAPTIVE
                    : Durations.parseReadTimeout(PREFIX + READ_TIMEOUT, value.toString());
        } catch (IllegalArgumentException e) {
            throw new CacheException(String.valueOf(e.getMessage()), e);
        }
    }

    private static LeaseMode parseOutboxLease(Map<String, Object> ours) {
        LeaseMode mode = parse(ours, OUTBOX_LEASE, LeaseMode.OFF, LeaseMode::parse, "true, false or all");
        boolean isOn = mode != LeaseMode.OFF;
        if (isOn && parseEnum(ours, ON_UNAVAILABLE, LockFailurePolicy.FAIL) == LockFailurePolicy.DEGRADE) {
            throw new CacheException(PREFIX + OUTBOX_LEASE
                    + " cannot protect the commits of on-unavailable=degrade; set on-unavailable=outbox");
        }
        if (isOn && ours.get(OUTBOX_POLL) != null) {
            throw new CacheException(PREFIX + OUTBOX_POLL + " has no effect with " + OUTBOX_LEASE
                    + ", whose renewals read the outbox; remove it");
        }
        return mode;
    }

    /** Returns whether the properties switch automatic caching on. Validates only that setting. */
    public static boolean isAutomatic(Map<String, Object> all) {
        Object value = Objects.requireNonNullElse(all.get(PREFIX + AUTOMATIC), false);
        return parse(Map.of(AUTOMATIC, value), AUTOMATIC, false, Switches::parse, "true or false");
    }

    /** Returns whether the properties switch the outbox lease on. Validates only that setting. */
    public static boolean usesOutboxLease(Map<String, Object> all) {
        return parseOutboxLease(Map.of(OUTBOX_LEASE, Objects.requireNonNullElse(all.get(PREFIX + OUTBOX_LEASE), false)))
                != LeaseMode.OFF;
    }

    /** Returns whether this node has the outbox lease. */
    public boolean outboxLease() {
        return leaseMode != LeaseMode.OFF;
    }

    /** Returns false if this node, or others that it expects, may commit with neither a soft lock nor the outbox lease. */
    public boolean allCommitsLockOrLease() {
        return leaseMode == LeaseMode.ALL || (leaseMode == LeaseMode.OFF && onUnavailable == LockFailurePolicy.FAIL);
    }

    private static VerifySettings parseVerify(Map<String, Object> ours) {
        boolean isPaced = parse(ours, VERIFY, "auto", String::strip, "text").equalsIgnoreCase("auto");
        return new VerifySettings(
                isPaced
                        ? 0
                        : parse(
                                ours,
                                VERIFY,
                                0.0,
                                VerifySettings::parseShare,
                                "auto, off, or a share such as 0.1% or 100%"),
                isPaced,
                parseEnum(ours, ON_WRONG_HIT, VerifySettings.Reaction.LOG),
                parse(ours, SOLE_WRITER, false, Switches::parse, "true or false"));
    }

    private static SqlChangeSettings parseSqlChanges(Map<String, Object> ours) {
        List<String> entities = parse(ours, SQL_CHANGES, List.of(), RegionSettings::list, "all, none or entity names");
        SqlChangeSettings settings = new SqlChangeSettings(
                entities.equals(List.of("none")) ? List.of() : entities,
                parse(ours, SQL_CHANGES_TABLES, List.of(), RegionSettings::list, "table names, separated by commas"),
                parse(
                        ours,
                        MAX_STALENESS,
                        Duration.ofSeconds(1),
                        between(Duration.ofMillis(100), Duration.ofMinutes(1)),
                        "100ms to 1m"));
        if (ours.get(MAX_STALENESS) != null && ours.get(SQL_CHANGES) == null && !settings.isEnabled()) {
            throw new CacheException(PREFIX + MAX_STALENESS + " applies only to changes by plain SQL; set "
                    + SQL_CHANGES_NAME + " too, or remove it");
        }
        return settings;
    }

    private void check(String key) {
        String last = key.substring(key.lastIndexOf('.') + 1);
        if (last.equals(TIME_TO_LIVE)) {
            parse(perRegion, key, Duration.ZERO, RegionSettings::duration, "a time such as 30m");
        } else {
            parse(perRegion, key, 0L, text -> number(last, text), "a number from " + minimum(last));
        }
    }

    private static long minimum(String last) {
        return last.equals(NEAR_CACHE) ? 0 : 1;
    }

    private static long number(String last, String text) {
        if (last.equals(MAX_ENTRIES) && text.equals("unlimited")) {
            return CacheDefinition.UNBOUNDED;
        }
        long number = Long.parseLong(text);
        if (number < minimum(last)) {
            throw new IllegalArgumentException();
        }
        return number;
    }

    private static @Nullable CacheStore store(@Nullable Object value) {
        if (value == null || value instanceof CacheStore) {
            return (CacheStore) value;
        }
        if (value instanceof StoreHolder holder) {
            try {
                return holder.store();
            } catch (IllegalStateException e) {
                throw new CacheException(PREFIX + STORE + ": " + e.getMessage(), e);
            }
        }
        throw new CacheException(PREFIX + STORE + " is a " + value.getClass().getName()
                + "; it must be a Concord cache manager (unwrap it if it is wrapped) or a running "
                + CacheStore.class.getName() + ". Alternatively, set " + PREFIX + URI_KEY);
    }

    private static Function<String, Duration> between(Duration shortest, Duration longest) {
        return text -> {
            Duration time = duration(text);
            if (time.compareTo(shortest) < 0 || time.compareTo(longest) > 0) {
                throw new IllegalArgumentException();
            }
            return time;
        };
    }

    /** Returns whether the properties select {@link LockFailurePolicy#OUTBOX}. Does not validate them. */
    public static boolean usesOutbox(Map<String, Object> all) {
        Object policy = all.get(PREFIX + ON_UNAVAILABLE);
        return policy != null && String.valueOf(policy).strip().equalsIgnoreCase(LockFailurePolicy.OUTBOX.name());
    }

    private static Duration duration(String text) {
        return Durations.parse(text.strip());
    }

    static List<String> list(String text) {
        return Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    private static <E extends Enum<E>> E parseEnum(Map<String, ?> from, String key, E unset) {
        List<String> words = new ArrayList<>();
        for (E each : unset.getDeclaringClass().getEnumConstants()) {
            words.add(each.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        return parse(
                from,
                key,
                unset,
                text -> Enum.valueOf(
                        unset.getDeclaringClass(),
                        text.strip().toUpperCase(Locale.ROOT).replace('-', '_')),
                String.join(" or ", words));
    }

    private static <T> T parse(Map<String, ?> from, String key, T unset, Function<String, T> parser, String what) {
        Object value = from.get(key);
        if (value == null) {
            return unset;
        }
        try {
            return Objects.requireNonNull(parser.apply(String.valueOf(value)));
        } catch (IllegalArgumentException e) {
            throw new CacheException(PREFIX + key + " is '" + value + "'; expected " + what, e);
        }
    }

    /**
     * Returns the most specific key that is set for a region, or null: by qualified name, by unprefixed name, by kind,
     * then global.
     */
    private @Nullable String keyOf(String qualified, String name, Kind kind, String last) {
        return Stream.of(qualified + ".", name + ".", kind.settingName() + ".", "")
                .map(prefix -> prefix + last)
                .filter(perRegion::containsKey)
                .findFirst()
                .orElse(null);
    }

    /** Returns the region's value of a setting, or null if no Hibernate property sets it. */
    private @Nullable String valueOf(String qualified, String name, Kind kind, String last) {
        String key = keyOf(qualified, name, kind, last);
        return key == null ? null : perRegion.get(key);
    }

    /**
     * Returns the cache definition that the Hibernate properties give a region, with the origin of each value.
     * Timestamps never expire and are never evicted.
     */
    CacheDefinition definition(String qualified, String name, Kind kind) {
        boolean isTimestamps = kind == Kind.TIMESTAMPS;
        String timeToLive = isTimestamps ? null : valueOf(qualified, name, kind, TIME_TO_LIVE);
        String maxEntries = isTimestamps ? "unlimited" : valueOf(qualified, name, kind, MAX_ENTRIES);
        Expiry expiry =
                timeToLive == null ? null : Expiry.after(duration(timeToLive).toMillis());
        CacheDefinition definition = new CacheDefinition(
                CacheDefinition.nameOfRegion(qualified),
                expiry == null ? ExpiryRule.ETERNAL : new ExpiryRule(expiry, Expiry.UNCHANGED, expiry),
                maxEntries == null ? DEFAULT_ENTRIES : number(MAX_ENTRIES, maxEntries),
                CacheDefinition.UNBOUNDED,
                new TreeMap<>(Map.of("kind", "hibernate")));
        for (CacheProperty property : CacheProperty.values()) {
            String key = isTimestamps ? null : keyOf(qualified, name, kind, property.key());
            if (key == null) {
                definition = DefinitionSource.DEFAULT.mark(property, definition);
            } else if (key.equals(property.key()) || key.equals(kind.settingName() + "." + property.key())) {
                definition = DefinitionSource.HIBERNATE.mark(property, definition, PREFIX + key);
            } else {
                definition = DefinitionSource.HIBERNATE.markByName(property, definition, PREFIX + key);
            }
        }
        return definition;
    }

    /** Returns the near-cache size, 0 if disabled, or null if no Hibernate property sets it. */
    @Nullable
    Long nearEntries(String qualified, String name, Kind kind) {
        String entries = valueOf(qualified, name, kind, NEAR_CACHE);
        return entries == null ? null : number(NEAR_CACHE, entries);
    }
}
