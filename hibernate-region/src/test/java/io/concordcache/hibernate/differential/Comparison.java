package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.raft.store.CacheStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;

/** Runs the same transactions on two databases: without a cache, and through two session factories that share one. */
final class Comparison implements AutoCloseable {
    static final int ROUND_TRANSACTIONS = 100;
    static final String ALARM = "verification reports a wrong hit";
    static final Map<String, ?> NO_CACHE =
            Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false");

    private final Model model;
    private final String referenceUrl;
    private final String cachedUrl;
    private final SessionFactory reference;
    private final List<SessionFactory> nodes;
    private final boolean verifies;

    /** Null unless the nodes watch changes by plain SQL. */
    private final SessionFactory outside;

    private final List<JdbcObserver> observers = List.of(new JdbcObserver(), new JdbcObserver());

    /** Both are null without {@link #withJdbc}. */
    private JdbcRunner referenceJdbc;

    private JdbcRunner cachedJdbc;

    private boolean shrinks = true;
    private long transactions;
    private long failedTransactions;

    /**
     * @param databases creates an empty database and returns its URL
     * @param stores the store of each of the two nodes
     */
    Comparison(Model model, Supplier<String> databases, List<? extends CacheStore> stores, Map<String, ?> settings) {
        this(model, databases, settings, (node, own) -> {
            own.put("hibernate.cache.concord.store", stores.get(node));
            return open(model, own);
        });
    }

    /** @param opener opens a node with the given number and settings, which it may change */
    Comparison(
            Model model,
            Supplier<String> databases,
            Map<String, ?> settings,
            BiFunction<Integer, Map<String, Object>, SessionFactory> opener) {
        this.model = model;
        verifies = settings.containsKey(VerifiedHits.SETTING);
        referenceUrl = databases.get();
        cachedUrl = databases.get();
        reference = createSchema(referenceUrl, settings);
        Map<String, ?> cachedDatabase = model.databaseSettings(cachedUrl);
        String prefix = UUID.randomUUID().toString();
        // Views and triggers exist before the application starts, as after a migration.
        try (SessionFactory migration = model.isComputed() ? createSchema(cachedUrl, settings) : null) {
            nodes = IntStream.range(0, 2)
                    .mapToObj(node -> opener.apply(
                            node,
                            merge(
                                    cachedDatabase,
                                    node == 0 && migration == null ? "create-only" : "none",
                                    settings,
                                    Map.of(
                                            JdbcObserver.PROPERTY,
                                            observers.get(node),
                                            "hibernate.cache.region_prefix",
                                            prefix))))
                    .toList();
        }
        outside = settings.containsKey(RegionSettings.SQL_CHANGES_NAME)
                ? open(model, merge(cachedDatabase, "none", settings, NO_CACHE))
                : null;
        NativeCalls.createProcedure(referenceUrl);
        NativeCalls.createProcedure(cachedUrl);
    }

    /** Returns a session factory without a cache. */
    private SessionFactory createSchema(String url, Map<String, ?> settings) {
        SessionFactory factory = open(model, merge(model.databaseSettings(url), "create-only", settings, NO_CACHE));
        DatabaseObjects.create(model, url);
        return factory;
    }

    private static Map<String, Object> merge(
            Map<String, ?> database, String schemaAction, Map<String, ?> common, Map<String, ?> own) {
        Map<String, Object> settings = new HashMap<>(common);
        settings.putAll(own);
        settings.putAll(database);
        settings.put("hibernate.hbm2ddl.auto", schemaAction);
        return settings;
    }

    private static SessionFactory open(Model model, Map<String, ?> settings) {
        return new Databases().open(settings, model.entities().toArray(Class<?>[]::new));
    }

    /** Prepares both databases for {@link JdbcWrites}. */
    Comparison withJdbc() throws SQLException {
        referenceJdbc = new JdbcRunner(referenceUrl, List.of());
        cachedJdbc = new JdbcRunner(cachedUrl, List.of(observers.get(0)::observe, observers.get(1)::observe));
        return this;
    }

    JdbcRunner jdbc() {
        return cachedJdbc;
    }

    List<SessionFactory> nodes() {
        return nodes;
    }

    /** Reports differences as they are found, which saves most of a canary's time. */
    void disableShrinking() {
        shrinks = false;
    }

    /** Runs one round for each seed, and describes the first difference by the fewest steps that show it. */
    Optional<String> findDifference(long firstSeed, long rounds) {
        return findDifference(
                firstSeed,
                rounds,
                random -> Stream.generate(() -> Script.random(model, random))
                        .map(script -> outside == null ? script : script.orOutsideWrite(random))
                        .limit(ROUND_TRANSACTIONS)
                        .toList());
    }

    /** The same with another generator of rounds. */
    Optional<String> findDifference(long firstSeed, long rounds, Function<Random, List<Script>> generator) {
        for (long seed = firstSeed; seed < firstSeed + rounds; seed++) {
            Difference found = replay(generator.apply(new Random(new SplittableRandom(seed).nextLong())));
            if (found != null) {
                return Optional.of(model + ", seed " + seed + ":\n" + (shrinks ? shrink(found) : found));
            }
        }
        return Optional.empty();
    }

    private record Difference(List<Script> scripts, List<String> expected, List<String> actual) {
        @Override
        public String toString() {
            return scripts.stream().map(each -> "  " + each + "\n").collect(Collectors.joining())
                    + "  without a cache: " + expected + "\n  with the cache:  " + actual;
        }
    }

    /** Starts from empty tables; returns null if there is no difference. */
    private Difference replay(List<Script> scripts) {
        reference.getSchemaManager().truncateMappedObjects();
        nodes.get(0).getSchemaManager().truncateMappedObjects();
        long wrongBefore = wrongHits();
        for (int i = 0; i < scripts.size(); i++) {
            Script script = scripts.get(i);
            List<String> expected = run(reference, script);
            List<String> actual = run(script.node() == Script.OUTSIDE ? outside : nodes.get(script.node()), script);
            if (script.node() == Script.OUTSIDE) {
                SqlChanges.of(nodes.get(i % 2)).awaitVisible();
            }
            if (!actual.equals(expected)) {
                return new Difference(scripts.subList(0, i + 1), expected, actual);
            }
            if (wrongHits() > wrongBefore) {
                return new Difference(scripts.subList(0, i + 1), expected, List.of(ALARM));
            }
            transactions++;
            failedTransactions += expected.stream()
                    .filter(result -> result.startsWith(ScriptRunner.FAILED))
                    .count();
        }
        Difference rows = new Difference(scripts, rows(referenceUrl), rows(cachedUrl));
        return rows.actual.equals(rows.expected) ? null : rows;
    }

    private long wrongHits() {
        return verifies ? VerifiedHits.of(nodes).wrong() : 0;
    }

    private List<String> run(SessionFactory factory, Script script) {
        if (script.jdbc() != null) {
            return runJdbc(factory, script);
        }
        if (script.sql() == null) {
            return ScriptRunner.run(factory, script);
        }
        try (Connection connection = DriverManager.getConnection(factory == reference ? referenceUrl : cachedUrl)) {
            return script.sql().run(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> runJdbc(SessionFactory factory, Script script) {
        try {
            return factory == reference
                    ? referenceJdbc.run(script, reference, UnaryOperator.identity(), reference)
                    : cachedJdbc.run(
                            script, factory, observers.get(script.node())::observe, nodes.get(1 - script.node()));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Removes ever shorter runs of transactions, and then single steps, while a difference remains. */
    private Difference shrink(Difference found) {
        Difference least = found;
        for (int length = found.scripts.size() / 2; length > 0; length /= 2) {
            for (int end = least.scripts.size() - 1;
                    end >= length;
                    end = Math.min(end - length, least.scripts.size())) {
                List<Script> fewer = new ArrayList<>(least.scripts);
                fewer.subList(end - length, end).clear();
                least = Objects.requireNonNullElse(replay(fewer), least);
            }
        }
        for (int i = 0; i < least.scripts.size(); i++) {
            for (int step = least.scripts.get(i).steps().size() - 1; step >= 0 && i < least.scripts.size(); step--) {
                List<Script> fewer = new ArrayList<>(least.scripts);
                fewer.set(i, fewer.get(i).withoutStep(step));
                least = Objects.requireNonNullElse(replay(fewer), least);
            }
        }
        return least.scripts.equals(found.scripts) ? least : shrink(least);
    }

    private static List<String> rows(String url) {
        List<String> all = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet tables = connection
                        .getMetaData()
                        .getTables(connection.getCatalog(), connection.getSchema(), "%", new String[] {"TABLE"})) {
            while (tables.next()) {
                String table = tables.getString("TABLE_NAME");
                if (table.startsWith("concord_change")) {
                    continue;
                }
                try (ResultSet rows = statement.executeQuery("select * from " + table)) {
                    while (rows.next()) {
                        StringBuilder row = new StringBuilder(table);
                        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                            row.append(' ').append(rows.getString(i));
                        }
                        all.add(row.toString());
                    }
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        Collections.sort(all);
        return all;
    }

    /** Returns the share of entity and collection lookups that hit. Lookups of rows that do not exist are misses. */
    double hitRatio() {
        long hits = sum(Statistics::getSecondLevelCacheHitCount);
        return (double) hits / (hits + sum(Statistics::getSecondLevelCacheMissCount));
    }

    double queryHitRatio() {
        long hits = sum(Statistics::getQueryCacheHitCount);
        return (double) hits / (hits + sum(Statistics::getQueryCacheMissCount));
    }

    long sum(ToLongFunction<Statistics> counter) {
        return nodes.stream()
                .map(SessionFactory::getStatistics)
                .mapToLong(counter)
                .sum();
    }

    long transactions() {
        return transactions;
    }

    /** Returns how many transactions failed alike on both sides, for example on a constraint. */
    long failedTransactions() {
        return failedTransactions;
    }

    @Override
    public void close() {
        nodes.forEach(SessionFactory::close);
        reference.close();
        if (outside != null) {
            outside.close();
        }
        if (cachedJdbc != null) {
            referenceJdbc.close();
            cachedJdbc.close();
        }
    }
}
