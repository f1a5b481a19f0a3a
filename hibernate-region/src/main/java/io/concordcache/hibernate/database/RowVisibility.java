package io.concordcache.hibernate.database;

import io.concordcache.hibernate.compat.connection.ConnectionObserver;
import io.concordcache.hibernate.config.DatabaseSettings;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.mapping.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells which roles and queries return the same rows on all connections. On PostgreSQL, row-level security and search paths can make them differ, and
 * without a tenant, cache keys do not tell the connections apart. Thread-safe.
 */
public final class RowVisibility {
    private static final Logger LOG = LoggerFactory.getLogger(RowVisibility.class);
    private static final String REMEDY = "Use a CurrentTenantIdentifierResolver, or set " + RegionSettings.PREFIX
            + "row-level-security=ignore if all sessions see the same rows";
    private static final int MAX_QUERIES = 2_000;

    /** Asking for the database role costs a round trip, so after this many statements it happens at intervals. */
    private static final int FIRST_SAMPLES = 32;

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The verdicts for one schema.
     *
     * @param differing the tables whose rows depend on the connection
     */
    private record State(
            DatabaseSchema schema,
            InputAnalysis inputs,
            Set<String> differing,
            Map<Role, Boolean> roles,
            Map<String, Boolean> queries) {
        /** Returns whether another database role than the pool's might see other rows of a table that counts as shared. */
        boolean isInDoubt(String table) {
            return !differing.contains(table) && schema.unreadableTables().contains(SqlNames.normalize(table));
        }

        boolean sharesAll() {
            return differing.isEmpty() && schema.unknownTables().isEmpty();
        }

        boolean shares(Set<String> sources) {
            return sources.stream()
                    .noneMatch(each ->
                            differing.contains(each) || schema.unknownTables().contains(SqlNames.normalize(each)));
        }
    }

    private final CacheMapping mapping;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final Set<String> users = ConcurrentHashMap.newKeySet();
    private final Set<String> restrictedForUsers = ConcurrentHashMap.newKeySet();
    private final AtomicLong samples = new AtomicLong();
    private volatile long nextSampleNanos = System.nanoTime();
    private final AtomicBoolean hasSwitched = new AtomicBoolean();
    private volatile boolean isInDoubt;
    private volatile boolean isUnclaimed;
    private volatile boolean isBesideSeparateCache;
    private volatile boolean isEnabled;
    private volatile @Nullable SearchPath poolPath;
    private volatile @Nullable State state;

    RowVisibility(CacheMapping mapping, boolean isEnabled) {
        this.mapping = mapping;
        this.isEnabled = isEnabled;
    }

    /** Returns whether a role may be served and stored; false while one of its tables is unknown. */
    public boolean isShared(Role role) {
        if (sharesNothing()) {
            return false;
        }
        State known = state;
        return !isEnabled
                || (known != null
                        && (known.sharesAll()
                                || known.roles.computeIfAbsent(
                                        role,
                                        first -> known.shares(
                                                known.inputs.of(role).sources()))));
    }

    private boolean sharesNothing() {
        return isInDoubt || isUnclaimed || isBesideSeparateCache || hasSwitched.get();
    }

    public boolean isKnownToDiffer(Role role) {
        State known = state;
        return known != null && known.inputs.of(role).sources().stream().anyMatch(known.differing::contains);
    }

    /** Returns whether the result of a query may be served and stored. Null stands for any query. */
    public boolean isSharedQuery(@Nullable JdbcOperationQuery query) {
        if (sharesNothing()) {
            return false;
        }
        State known = state;
        if (!isEnabled || (known != null && known.sharesAll())) {
            return true;
        }
        if (known == null || query == null) {
            return false;
        }
        if (known.queries.size() > MAX_QUERIES) {
            known.queries.clear();
        }
        return known.queries.computeIfAbsent(query.getSqlString(), sql -> {
            Set<String> sources = new HashSet<>(known.inputs.ofQuery(sql).sources());
            Stream.ofNullable(query.getAffectedTableNames())
                    .flatMap(Set::stream)
                    .map(SqlNames::qualified)
                    .forEach(sources::add);
            reportRestricted(sources.stream(), known.schema);
            return known.shares(sources);
        });
    }

    /** Shares no rows while it is open whether a connection has switched. */
    public void setInDoubt(boolean isInDoubt) {
        this.isInDoubt = isInDoubt;
    }

    /** Shares no rows while the entries may belong to another database with the same identity. */
    public void setUnclaimed(boolean isUnclaimed) {
        this.isUnclaimed = isUnclaimed;
    }

    /** Shares no rows while an instance writes them whose invalidations go to another cache. */
    public void setBesideSeparateCache(boolean isBesideSeparateCache) {
        this.isBesideSeparateCache = isBesideSeparateCache;
    }

    /** Records that connections switch to another database, schema or role, so that no rows count as shared any more. */
    public void stopSharing() {
        if (hasSwitched.compareAndSet(false, true)) {
            LOG.warn(
                    "The second-level cache serves no more reads, because a connection has switched to another database, schema, search path or role."
                            + " If that selects a tenant, add a CurrentTenantIdentifierResolver. If all sessions see the same rows, add the setting {}database=main",
                    RegionSettings.PREFIX);
        }
    }

    @Nullable
    SearchPath poolPath() {
        return poolPath;
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /** @param path that of the pool's connections; null if the database cannot be examined, so that all rows count as shared */
    void start(@Nullable SearchPath path) {
        poolPath = path;
        if (path == null) {
            isEnabled = false;
        }
    }

    synchronized void update(DatabaseSchema schema, InputAnalysis inputs) {
        SearchPath pool = poolPath;
        if (!isEnabled || pool == null) {
            return;
        }
        Set<String> differing = new HashSet<>();
        schema.traits().forEach((table, traits) -> {
            Set<String> schemas = traits.schemas();
            // A pool's hook can set another search path, and a hit takes no connection that would show it.
            if (schemas.size() > 1 || (!schemas.isEmpty() && pool.resolve(schemas) == null)) {
                differing.add(table);
            }
        });
        report(
                differing.stream(),
                "they exist in several schemas or outside the search_path, so that connections may find different ones");
        reportRestricted(
                Stream.concat(
                        mapping.cachedRoles().stream().flatMap(role -> inputs.of(role).sources().stream()),
                        mapping.tables().stream().map(table -> SqlNames.qualified(table.render()))),
                schema);
        differing.addAll(schema.restricted());
        differing.addAll(restrictedForUsers);
        State before = state;
        if (before != null && !before.schema.equals(schema)) {
            users.clear(); // new tables may have policies for them
        }
        state = new State(schema, inputs, differing, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    }

    /** A session may have a database role that was created or granted after the schema was read, and to which policies apply. */
    void beforeRead(Set<String> spaces, SharedSessionContractImplementor session) {
        State known = state;
        if (known == null
                || known.schema.unreadableTables().isEmpty()
                || spaces.stream().map(SqlNames::qualified).noneMatch(known::isInDoubt)
                || (samples.incrementAndGet() > FIRST_SAMPLES && System.nanoTime() - nextSampleNanos < 0)) {
            return;
        }
        nextSampleNanos = System.nanoTime() + SAMPLE_NANOS;
        sample(session);
    }

    /** Asks for the session's database role, unless no table depends on it. */
    public void sample(SharedSessionContractImplementor session) {
        State known = state;
        if (known == null || known.schema.unreadableTables().stream().noneMatch(known::isInDoubt)) {
            return;
        }
        try {
            Connection connection = ConnectionObserver.connectionForOwnSql(session);
            SearchPath path = SearchPath.of(connection);
            if (!path.user().equals(Objects.requireNonNull(poolPath).user()) && !users.contains(path.user())) {
                restrictedForUsers.addAll(
                        new PostgresqlSystemCatalog(connection, path, DatabaseSettings.Handling.RESPECT)
                                .restrictedForCurrentRole());
                refresh();
                users.add(path.user());
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Cannot read the database role", e);
        }
    }

    private synchronized void refresh() {
        State known = Objects.requireNonNull(state);
        update(known.schema, known.inputs);
    }

    private void reportRestricted(Stream<String> tables, DatabaseSchema schema) {
        report(
                tables.filter(table -> schema.restricted().contains(table) || restrictedForUsers.contains(table)),
                "row-level security applies to them, for the pool's user or for a database role that it can become with SET ROLE");
    }

    private void report(Stream<String> tables, String reason) {
        List<String> added = tables.filter(reported::add).sorted().toList();
        if (!added.isEmpty()) {
            LOG.warn("The tables {} are read from the database, because {}. {}", added, reason, REMEDY);
        }
    }
}
