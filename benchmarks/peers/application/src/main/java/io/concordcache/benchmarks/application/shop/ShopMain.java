package io.concordcache.benchmarks.application.shop;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.hibernate.SqlChanges;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.SessionEventListener;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** The main class of an instance. Executes one {@link Request} or command per input line until end of input. */
@SuppressWarnings("CatchAndPrintStackTrace") // standard error is this process's log
public final class ShopMain {
    public static final String EVICT_ALL = "evict-all";
    public static final String EVICT_PARTS = "evict-parts";
    public static final String INSTALL_TRIGGERS = "install-triggers";
    public static final String SHUT_DOWN = "shut-down";

    /** The Unix domain socket for concurrent users, in the directory of the instance. */
    public static final String SOCKET = "users";

    /** The system property that replaces Hibernate's built-in pool with HikariCP, which waits when it is exhausted. */
    public static final String POOL_SIZE = "benchmarks.pool-size";

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private ShopMain() {}

    /** Takes the {@link Column} and the {@link NodeAssignment}. */
    public static void main(String[] args) {
        PrintStream out = System.out;
        System.setOut(System.err);
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            NodeAssignment node = NodeAssignment.of(List.of(args).subList(1, args.length));
            SessionFactory factory = open(Column.valueOf(args[0]), node);
            UserListener.start(node.directory().resolve(SOCKET), request -> serve(factory, request));
            out.println("ok up");
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String answer = "";
                switch (line) {
                    case EVICT_ALL -> factory.getCache().evictAllRegions();
                    case EVICT_PARTS -> factory.getCache().evictEntityData(Part.class);
                    case INSTALL_TRIGGERS -> installTriggers(factory);
                    case SHUT_DOWN -> factory.close();
                    default -> answer = serve(factory, Request.of(line)).toLine();
                }
                out.println("ok " + answer);
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            e.printStackTrace();
            out.println("failed " + e);
        }
        Runtime.getRuntime().halt(0); // caches leave threads running
    }

    private static SessionFactory open(Column column, NodeAssignment node) throws IOException {
        Configuration configuration = new Configuration().setProperty("hibernate.cache.use_query_cache", "true");
        Integer poolSize = Integer.getInteger(POOL_SIZE);
        if (poolSize == null) {
            configuration.setProperty("hibernate.connection.url", column.jdbcUrl());
        } else {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(column.jdbcUrl());
            pool.setMaximumPoolSize(poolSize);
            configuration.getProperties().put("jakarta.persistence.nonJtaDataSource", pool);
        }
        configuration.getProperties().putAll(CacheSettings.of(column, node));
        if (column == Column.WATCHING) {
            configuration.setProperty("hibernate.cache.concord.sql-changes", "all");
        }
        if (column == Column.AWAITED) {
            configuration.setProperty("hibernate.cache.concord.await-unlock", "true");
        }
        if (column == Column.LEASED) {
            configuration.setProperty("hibernate.cache.concord.on-unavailable", "outbox");
            configuration.setProperty("hibernate.cache.concord.outbox-lease", "all");
        }
        Stream.of(
                        Category.class,
                        Brand.class,
                        Product.class,
                        Variant.class,
                        Review.class,
                        Customer.class,
                        Purchase.class,
                        Bundle.class,
                        Part.class)
                .forEach(configuration::addAnnotatedClass);
        return configuration.buildSessionFactory();
    }

    private static void installTriggers(SessionFactory factory) {
        factory.inTransaction(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(SqlChanges.of(factory).installScript());
            }
        }));
    }

    private static Response serve(SessionFactory factory, Request request) {
        StatementCounter counter = new StatementCounter();
        long waits = waits();
        long began = System.nanoTime();
        try {
            List<String> values = request.action().isStateless()
                    ? factory.fromStatelessTransaction(session -> Shop.serveStateless(session, request))
                    : factory.fromTransaction(session -> {
                        session.addEventListeners(counter);
                        return new Shop(session).serve(request);
                    });
            return new Response(false, System.nanoTime() - began, counter.statements, waits() - waits, values);
        } catch (RuntimeException e) {
            e.printStackTrace();
            return Response.FAILED;
        }
    }

    private static long waits() {
        return THREADS.getThreadInfo(Thread.currentThread().threadId()).getWaitedCount();
    }

    private static final class StatementCounter implements SessionEventListener {
        private static final long serialVersionUID = 1;

        private int statements;

        @Override
        public void jdbcExecuteStatementStart() {
            statements++;
        }

        @Override
        public void jdbcExecuteBatchStart() {
            statements++;
        }
    }
}
