package io.concordcache.hibernate.stress;

import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.EarlyLocks;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.FreshnessGate;
import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.hibernate.stress.StressCluster.Verification;
import io.concordcache.raft.cluster.Skew;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.stat.Statistics;

/**
 * Entry point of the stress processes: the database, a cache server, the schema setup, the outside writer, or an application. Lines on
 * standard input switch faults on and off; the process exits when the input closes.
 */
final class StressMain {
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long MIN_KEY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final boolean HAS_BATCHES = Verification.ofThisProcess() == Verification.WITH_BATCHES;

    private StressMain() {}

    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "server" -> {
                var _ = open(URI.create(args[1]));
                System.out.println("up " + System.currentTimeMillis());
                readCommands(Map.of());
            }
            case "owner" -> createOwner(Database.valueOf(args[1]), args[2]);
            case "tables" -> tables(args[1], Integer.parseInt(args[2]));
            case "outside" ->
                outsideWriter(new OutsideWriter(
                        args[1],
                        new ObservationLog(Path.of(args[2])),
                        Integer.parseInt(args[3]),
                        new Random(Long.parseLong(args[4]))));
            default ->
                application(
                        URI.create(args[1]),
                        args[2],
                        new ObservationLog(Path.of(args[3])),
                        Integer.parseInt(args[4]),
                        FaultyStore.Canary.valueOf(args[5]),
                        Long.parseLong(args[6]),
                        Integer.parseInt(args[7]),
                        Long.parseLong(args[8]));
        }
        Runtime.getRuntime().halt(0);
    }

    private static StandardServiceRegistryBuilder database(String url) {
        return new StandardServiceRegistryBuilder()
                .applySetting("hibernate.connection.url", url)
                .applySetting("hibernate.connection.pool_size", "20");
    }

    private static SessionFactory open(StandardServiceRegistryBuilder registry) {
        MetadataSources sources = new MetadataSources(registry.build())
                .addAnnotatedClass(Row.class)
                .addAnnotatedClass(InsertWorker.Event.class);
        if (Workload.ofThisProcess().keyWorkers() > 0) {
            sources.addAnnotatedClass(KeyWorker.entity());
        }
        if (HAS_BATCHES) {
            sources.addAnnotatedClass(BatchWorker.Gauge.class);
        }
        return sources.buildMetadata().buildSessionFactory();
    }

    private static StandardServiceRegistryBuilder cachedDatabase(String url, CacheStore store) {
        return database(url)
                .applySetting("hibernate.generate_statistics", "true")
                .applySetting("hibernate.cache.use_query_cache", "true")
                .applySetting("hibernate.cache.region.factory_class", "concord")
                .applySetting("hibernate.cache.concord.store", store)
                .applySetting("hibernate.cache.concord.lock-timeout", "5s")
                .applySetting("hibernate.cache.concord.standing-locks", "true")
                .applySettings(Workload.ofThisProcess().settings());
    }

    /** Waits for the server, and creates the applications' role and a database of the same name. */
    private static void createOwner(Database database, String address) {
        String url = database.url(address);
        awaitDatabase(url);
        DatabaseServer.execute(url, "create user " + DatabaseServer.USER);
        DatabaseServer.execute(url, database.createDatabase(DatabaseServer.USER));
        System.out.println("up");
    }

    private static void awaitDatabase(String url) {
        await().atMost(RECOVERY_TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> DatabaseServer.execute(url, "select 1"));
    }

    private static void tables(String url, int rows) {
        awaitDatabase(url);
        boolean hasTriggers = Workload.ofThisProcess().hasTriggers();
        // Only a session factory with the cache installs triggers and creates the lease's tables.
        StandardServiceRegistryBuilder registry =
                hasTriggers || Workload.ofThisProcess().hasLease()
                        ? cachedDatabase(url, open(URI.create("concord:local")))
                        : database(url).applySetting("hibernate.cache.use_second_level_cache", "false");
        try (SessionFactory factory = open(registry.applySetting("hibernate.hbm2ddl.auto", "create"))) {
            factory.inTransaction(session -> {
                session.createNativeMutationQuery(
                                "create table stress_number (id bigint primary key, number bigint not null)")
                        .executeUpdate();
                for (int row = 0; row < rows + KeyWorker.CARDS; row++) {
                    session.createNativeMutationQuery("insert into stress_number values (" + row + ", 0)")
                            .executeUpdate();
                }
                if (HAS_BATCHES) {
                    BatchWorker.insertRows(session);
                }
            });
        }
        System.out.println("up");
    }

    private static void application(
            URI store,
            String database,
            ObservationLog notes,
            int rows,
            FaultyStore.Canary canary,
            long seed,
            int threads,
            long pauseNanos)
            throws IOException, ReflectiveOperationException {
        CacheStore opened = open(store);
        StandardServiceRegistryBuilder registry = cachedDatabase(database, FaultyStore.on(opened, canary, notes));
        if (Workload.ofThisProcess().hasLease()) {
            registry.applySetting("hibernate.connection.datasource", new LeaseConnections(database, canary));
            registry.applySetting("hibernate.cache.concord.database", "stress");
        }
        if (Workload.ofThisProcess() == Workload.WITH_REPLICA) {
            registry.applySetting("hibernate.connection.provider_class", new RoutingConnections(database));
        }
        if (canary == FaultyStore.Canary.NO_REPLICA_LAG) {
            registry.applySetting("hibernate.cache.concord.replica-lag", "0s");
        }
        SessionFactory factory = open(registry);
        if (canary == FaultyStore.Canary.NO_LAG_CHECK) {
            disableLagCheck(factory);
        }
        start(() -> favorEarlyLocks(factory), "predictor");
        System.out.println("up " + System.currentTimeMillis());
        for (int i = 0; i < threads; i++) {
            start(new StressWorker(factory, notes, rows, new Random(seed + i), pauseNanos), "application-" + i);
        }
        start(new InsertWorker(factory, notes, new Random(seed - 1)), "inserts");
        for (int i = 0; i < Workload.ofThisProcess().keyWorkers(); i++) {
            long pause = Math.max(pauseNanos / 4, MIN_KEY_PAUSE_NANOS);
            start(new KeyWorker(factory, notes, rows, new Random(seed - 2 - i), pause), "keys-" + i);
        }
        if (HAS_BATCHES) {
            start(new BatchWorker(factory, new Random(seed + threads)), "batches");
        }
        if (Verification.ofThisProcess() != Verification.OFF) {
            start(new VerificationLog(factory, notes), "verification-log");
        }
        Statistics seen = factory.getStatistics();
        Map<String, Runnable> commands = new HashMap<>();
        commands.put("report", () -> report(seen, notes));
        commands.put("shut down", () -> shutDown(factory));
        commands.put(
                "cursors",
                () -> factory.inSession(session -> System.out.println("up "
                        + session.createNativeQuery("select count(*) from concord_change_cursor", Long.class)
                                .getSingleResult())));
        commands.put("leader", () -> reportLeader(opened));
        commands.put(
                "isolation",
                () -> factory.inSession(session ->
                        System.out.println("up " + session.doReturningWork(Connection::getTransactionIsolation))));
        for (Kind kind : Kind.values()) {
            commands.put("await " + kind, () -> {
                awaitIncrease(kind.name(), () -> notes.total(kind));
                System.out.println("up");
            });
        }
        readCommands(commands);
        notes.read(
                Kind.STATISTICS,
                0,
                0,
                String.valueOf(seen.getSecondLevelCacheHitCount()),
                String.valueOf(seen.getSecondLevelCacheMissCount()),
                String.valueOf(seen.getQueryCacheHitCount()),
                String.valueOf(RoutingConnections.replicaTransactions()));
    }

    /** Closes the session factory while the workers are using it, which ends them, and exits. */
    private static void shutDown(SessionFactory factory) {
        Thread.setDefaultUncaughtExceptionHandler((failed, e) -> {});
        factory.close();
        Runtime.getRuntime().halt(0);
    }

    /** Keeps erasing wrong predictions. This workload has so many rollbacks that locks would hardly ever be sent early. */
    private static void favorEarlyLocks(SessionFactory factory) {
        while (true) {
            EarlyLocks.forgiveWrongPredictions(factory);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    private static void disableLagCheck(SessionFactory factory) throws ReflectiveOperationException {
        BaseRegion region = (BaseRegion)
                factory.unwrap(SessionFactoryImplementor.class).getCache().getRegion(Row.class.getName());
        Field bound = FreshnessGate.class.getDeclaredField("maxStalenessNanos");
        bound.setAccessible(true);
        bound.setLong(region.context().freshness(), Long.MAX_VALUE);
    }

    /** Waits for a cache hit, then prints the reads, hits and misses since the previous report. */
    private static void report(Statistics seen, ObservationLog notes) {
        awaitIncrease("cache hits", seen::getSecondLevelCacheHitCount);
        long hits = seen.getSecondLevelCacheHitCount() + seen.getQueryCacheHitCount();
        long misses = seen.getSecondLevelCacheMissCount() + seen.getQueryCacheMissCount();
        seen.clear();
        System.out.println("up " + notes.takeReadCount() + " " + hits + " " + misses);
    }

    private static void reportLeader(CacheStore store) {
        String leader = await("a leader")
                .dontCatchUncaughtExceptions()
                .ignoreExceptions()
                .atMost(RECOVERY_TIMEOUT)
                .until(() -> store.admin().status().leader(), Objects::nonNull);
        System.out.println("up " + leader);
    }

    private static void outsideWriter(OutsideWriter writer) throws IOException {
        start(writer, "outside-writer");
        readCommands(Map.of("block", writer::blockPolls, "unblock", writer::unblockPolls, "commit", () -> {
            awaitIncrease("outside commits", writer::commits);
            System.out.println("up");
        }));
    }

    private static void awaitIncrease(String what, LongSupplier count) {
        long before = count.getAsLong();
        await(what).dontCatchUncaughtExceptions().atMost(RECOVERY_TIMEOUT).until(() -> count.getAsLong() > before);
    }

    /** Starts a daemon thread. From then on, an uncaught exception in any thread ends the process. */
    private static void start(Runnable work, String name) {
        Thread.setDefaultUncaughtExceptionHandler((failed, e) -> {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Retries for a limited time: a member waits minutes for its peers, but one that is rejected immediately would loop
     * forever.
     */
    private static CacheStore open(URI uri) {
        long deadline = System.nanoTime() + START_NANOS;
        while (true) {
            try {
                return NodeRegistry.open(
                                uri,
                                SettingsLoader.ofThisProcess()
                                        .load(uri, StressMain.class.getClassLoader(), null)
                                        .node())
                        .store();
            } catch (StartException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                e.printStackTrace();
            }
        }
    }

    private static void readCommands(Map<String, Runnable> ofThisRole) throws IOException {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ");
                switch (words[0]) {
                    case "clock" -> Skew.set(Long.parseLong(words[1]));
                    case "failing" -> FaultyStore.setFailing(Integer.parseInt(words[1]));
                    case "pace" -> Workload.pace = Workload.Pace.valueOf(words[1]);
                    case "hold" -> OutboxStep.valueOf(words[1]).holdNextWriter();
                    case "release" -> OutboxStep.releaseWriter();
                    case "die" -> WriteAttempt.DEATH.set(WriteAttempt.Point.valueOf(words[1]));
                    default ->
                        Objects.requireNonNull(ofThisRole.get(line), line).run();
                }
            }
        }
    }
}
