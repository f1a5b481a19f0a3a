package io.concordcache.benchmarks.application.helpdesk;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.benchmarks.application.shop.CacheSettings;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.helpdesk.Action;
import io.concordcache.benchmarks.helpdesk.HelpdeskModel;
import io.concordcache.benchmarks.helpdesk.Request;
import io.concordcache.benchmarks.helpdesk.Traffic;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.statements.Model;
import io.concordcache.benchmarks.statements.StatementLog;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.PersistenceException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;

/**
 * The main class of an instance of the helpdesk in its plain form. Executes one command per input line until end of input. Its users
 * are its own threads, so that sending requests takes no CPU time.
 */
@SuppressWarnings("CatchAndPrintStackTrace") // standard error is this process's log
public final class HelpdeskMain {
    /** Replaces the session factory with one that declares nothing as cached, and has Concord's {@code automatic}. */
    public static final String GO_AUTOMATIC = "go-automatic";

    private static final int POOL_SIZE = 10;
    private static final HelpdeskModel MODEL = new HelpdeskModel(1);

    /** Which pages the users ask for. */
    public enum Pages {
        MIX,
        /** No query of a page recurs. */
        UNIQUE
    }

    /** The command to serve requests without pauses. */
    public record Load(Pages pages, int writePercent, int users, int requests) {
        public String toLine() {
            return pages + " " + writePercent + " " + users + " " + requests;
        }

        static Load of(String line) {
            String[] words = line.split(" ", -1);
            return new Load(
                    Pages.valueOf(words[0]),
                    Integer.parseInt(words[1]),
                    Integer.parseInt(words[2]),
                    Integer.parseInt(words[3]));
        }
    }

    /**
     * The answer to a {@link Load}.
     *
     * @param conflicts the requests that failed because another had changed their ticket
     */
    public record Outcome(int statements, int conflicts) {
        String toLine() {
            return statements + " " + conflicts;
        }

        public static Outcome of(String line) {
            String[] words = line.split(" ", -1);
            return new Outcome(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
        }
    }

    private final Traffic traffic = MODEL.traffic();
    private final StatementLog log = new StatementLog();
    private final Map<String, Object> settings;
    private final Random random;
    private SessionFactory factory;
    private Function<Request, List<String>> helpdesk;

    private HelpdeskMain(Column column, NodeAssignment node) throws IOException {
        random = new Random(node.number());
        settings = new HashMap<>(CacheSettings.of(column, node));
        settings.put("jakarta.persistence.nonJtaDataSource", log.observe(pool(column)));
        settings.put("hibernate.cache.concord.database", "helpdesk"); // the statement log is no listed data source
        Model.Caching caching = column == Column.NONE ? Model.Caching.UNDECLARED : Model.Caching.DECLARED;
        factory = MODEL.open(caching, settings);
        helpdesk = MODEL.start(factory, caching);
    }

    /** Takes the {@link Column} and the {@link NodeAssignment}. */
    public static void main(String[] args) {
        PrintStream out = System.out;
        System.setOut(System.err);
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            HelpdeskMain instance = new HelpdeskMain(
                    Column.valueOf(args[0]), NodeAssignment.of(List.of(args).subList(1, args.length)));
            out.println("ok up");
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.equals(GO_AUTOMATIC)) {
                    instance.goAutomatic();
                    out.println("ok automatic");
                } else {
                    out.println("ok " + instance.serve(Load.of(line)).toLine());
                }
            }
        } catch (IOException | ExecutionException | InterruptedException | RuntimeException | LinkageError e) {
            e.printStackTrace();
            out.println("failed " + e);
        }
        Runtime.getRuntime().halt(0); // caches leave threads running
    }

    /** Creates and fills the tables, in a schema beside the shop's. */
    public static void install(Column column) throws SQLException {
        try (HikariDataSource pool = pool(column);
                Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("create schema helpdesk");
            MODEL.install(pool);
            statement.execute("analyze");
        }
    }

    private static HikariDataSource pool(Column column) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(column.jdbcUrl() + "&currentSchema=helpdesk&reWriteBatchedInserts=true");
        pool.setMaximumPoolSize(POOL_SIZE);
        return pool;
    }

    private void goAutomatic() {
        factory.close();
        settings.put("hibernate.cache.concord.automatic", "true");
        factory = MODEL.open(Model.Caching.UNDECLARED, settings);
        helpdesk = MODEL.start(factory, Model.Caching.UNDECLARED);
    }

    private Outcome serve(Load load) throws ExecutionException, InterruptedException {
        List<Callable<Boolean>> requests = Stream.generate(() -> next(load))
                .limit(load.requests())
                .<Callable<Boolean>>map(request -> () -> succeeds(request))
                .toList();
        List<Future<Boolean>> outcomes;
        try (ExecutorService users = Executors.newFixedThreadPool(load.users())) {
            outcomes = requests.stream().map(users::submit).toList();
        }
        int conflicts = 0;
        for (Future<Boolean> success : outcomes) {
            conflicts += success.get() ? 0 : 1;
        }
        return new Outcome(log.drain().size(), conflicts);
    }

    private Request next(Load load) {
        Request request = traffic.next(load.writePercent(), random);
        return load.pages() == Pages.UNIQUE && request.action().isPage()
                ? traffic.next(Action.SHOW_UNIQUE, random)
                : request;
    }

    private boolean succeeds(Request request) {
        try {
            var _ = helpdesk.apply(request);
            return true;
        } catch (PersistenceException e) {
            if (e instanceof OptimisticLockException || e.getCause() instanceof OptimisticLockException) {
                return false;
            }
            throw e;
        }
    }
}
