package io.concordcache.examples;

import io.concordcache.jcache.ConcordCacheManager;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;

/** Updates a row by plain SQL, and shows the change arriving at two applications that have cached it. */
public final class Sql {
    private static final String USAGE = """
            Usage: examples/run sql ['jdbc:postgresql://HOST/DATABASE?user=NAME&password=SECRET']

            Needs PostgreSQL 14 or newer. Without a URL, starts a temporary server on loopback.
            With a URL, creates a schema in that database, and drops it at the end.""";

    private final PrintStream out;
    private final Statement statement;
    private final Map<String, Child> applications = new TreeMap<>();

    private Sql(PrintStream out, Statement statement) {
        this.out = out;
        this.statement = statement;
    }

    /** Exits with 0, with 1 after a failure, or with 2 for bad arguments or without PostgreSQL. */
    public static void main(String[] args) throws InterruptedException {
        System.exit(run(System.out, System.err, TemporaryPostgres.findPrograms(), args));
    }

    static int run(PrintStream out, PrintStream err, @Nullable Path programs, String... args)
            throws InterruptedException {
        try {
            if (args.length == 1 && args[0].startsWith("jdbc:postgresql:")) {
                show(out, args[0]);
            } else if (args.length == 1 && List.of("-h", "--help").contains(args[0])) {
                out.println(USAGE);
            } else if (args.length > 0) {
                err.println(USAGE);
                return 2;
            } else if (programs == null) {
                err.println(
                        "sql: PostgreSQL's initdb, pg_ctl and postgres were not found. Install them (on Debian: apt install postgresql),");
                err.println("add their directory to PATH, or pass the URL of a running server.\n\n" + USAGE);
                return 2;
            } else {
                out.println("starting a temporary PostgreSQL server");
                try (TemporaryPostgres server = new TemporaryPostgres(programs)) {
                    show(out, server.start());
                }
            }
            return 0;
        } catch (IOException | SQLException | IllegalStateException e) {
            err.println("sql: " + e.getMessage() + "\n\n" + USAGE);
            return 1;
        }
    }

    private static void show(PrintStream out, String url) throws IOException, InterruptedException, SQLException {
        String schema = "concord_example_" + System.currentTimeMillis();
        String member = Cluster.members(List.of("m1")).get(0);
        String store = "concord://" + member.substring("m1=".length());
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                CacheManager server = Caching.getCachingProvider()
                        .getCacheManager(
                                URI.create("concord:local?durability=memory&member=m1&members=" + member), null)) {
            var _ = server.unwrap(ConcordCacheManager.class).clusterCacheNames(); // waits until the member serves
            statement.setQueryTimeout(60);
            statement.execute("create schema " + schema);
            Sql example = new Sql(out, statement);
            try {
                connection.setSchema(schema);
                out.println("starting two applications, each a process, with sql-changes=all in schema " + schema);
                example.start("A", url, store, schema, "create-only"); // also installs the triggers
                example.start("B", url, store, schema, "none");
                example.changePrices();
            } finally {
                for (Child application : example.applications.values()) {
                    application.kill();
                }
                statement.execute("drop schema " + schema + " cascade");
            }
        }
    }

    private void start(String name, String url, String... arguments) throws IOException {
        Child application = new Child(SqlApplication.class, arguments);
        applications.put(name, application);
        String response = application.ask(url);
        if (!response.equals("up")) {
            throw new IllegalStateException("application " + name + " did not start: " + response);
        }
    }

    private void changePrices() throws SQLException, InterruptedException {
        out.println("\nboth applications cache a row");
        execute("insert into product (name, price) values ('tea', 10)");
        statement.execute("select concord_await_changes()");
        awaitResponse("tea", "reads 10 from the cache");

        out.println("\nan update that bypasses Hibernate arrives within max-staleness, one second");
        execute("update product set price = 12");
        long committed = System.nanoTime();
        awaitResponse("tea", "reads 12 from");
        out.printf(
                "  both had the new price after %,d ms%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - committed));
        awaitResponse("tea", "reads 12 from the cache");

        out.println("\na job can wait until its changes are visible everywhere");
        execute("update product set price = 15");
        execute("select concord_await_changes()");
        applications.forEach((name, application) -> report(name, application.ask("tea"), "reads 15 from"));

        out.println("\nwithout its trigger, a table is read from the database");
        execute("alter table product disable trigger concord_row");
        execute("update product set price = 20");
        awaitResponse("tea", "reads 20 from the database");
        awaitResponse("health", "is healthy, and reports: SQL changes");
    }

    private void execute(String sql) throws SQLException {
        out.println("  sql> " + sql);
        statement.execute(sql);
    }

    private void awaitResponse(String request, String expected) throws InterruptedException {
        long began = System.nanoTime();
        for (Map.Entry<String, Child> application : applications.entrySet()) {
            String response = application.getValue().ask(request);
            while (!response.startsWith(expected)
                    && response.matches("(reads|is) .*")
                    && System.nanoTime() - began < TimeUnit.MINUTES.toNanos(1)) {
                Thread.sleep(5);
                response = application.getValue().ask(request);
            }
            report(application.getKey(), response, expected);
        }
    }

    private void report(String name, String response, String expected) {
        if (!response.startsWith(expected)) {
            throw new IllegalStateException("unexpected response from application " + name + ": " + response);
        }
        out.println("  " + name + " " + response);
    }
}
