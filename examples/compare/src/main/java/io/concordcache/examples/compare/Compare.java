package io.concordcache.examples.compare;

import io.concordcache.benchmarks.helpdesk.HelpdeskModel;
import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Deployment;
import io.concordcache.benchmarks.statements.Run;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.ehcache.jsr107.EhcacheCachingProvider;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/**
 * Compares no cache, Ehcache and Concord: what they read after a commit, and how much SQL they save. The instances A and B are session
 * factories on one database.
 */
public final class Compare {
    private static final Logger HIBERNATE = Logger.getLogger("org.hibernate");
    private static final String FACTORY = "hibernate.cache.region.factory_class";
    private static final int READS = 10;
    private static final int REQUESTS = 500;
    private static final int WRITE_PERCENT = 5;

    private enum Instance {
        A,
        B
    }

    /** A commit on A, and a read that should show it. */
    private record Case(String title, Consumer<Session> write, Instance reader, Function<Session, String> read) {}

    private static final List<Case> CASES = List.of(
            new Case(
                    "A raises a price from 10 to 12. B reads the product.",
                    session -> session.find(Product.class, 1L).price = 12,
                    Instance.B,
                    session -> "price " + session.find(Product.class, 1L).price),
            new Case(
                    "A adds the first review by its owning side. A reads product.reviews.",
                    session -> session.persist(new Review(1, session.getReference(Product.class, 1L))),
                    Instance.A,
                    session -> "size " + session.find(Product.class, 1L).reviews.size()),
            new Case(
                    "A deletes the product, and ON DELETE CASCADE its review. A looks for the review.",
                    session -> session.remove(session.find(Product.class, 1L)),
                    Instance.A,
                    session -> session.find(Review.class, 1L) == null ? "not found" : "found"));

    private Compare() {}

    /** Takes no arguments. */
    public static void main(String[] args) {
        HIBERNATE.setLevel(Level.SEVERE);
        show(System.out);
    }

    static void show(PrintStream out) {
        CompletableFuture<Map<String, Run>> helpdesk =
                CompletableFuture.supplyAsync(Compare::runHelpdesk, task -> new Thread(task).start());
        showAnswers(out);
        showStatements(helpdesk.join(), out);
    }

    /** Runs the helpdesk of the benchmarks, with a tenth of its rows and fewer requests. */
    private static Map<String, Run> runHelpdesk() {
        HelpdeskModel helpdesk = new HelpdeskModel(0.1);
        Map<String, Run> runs = new LinkedHashMap<>();
        runs.put("no cache", helpdesk.run(CacheSetup.NONE, WRITE_PERCENT, REQUESTS));
        runs.put("Ehcache", helpdesk.run(CacheSetup.EHCACHE, WRITE_PERCENT, REQUESTS));
        runs.put("Concord", helpdesk.run(CacheSetup.SINGLE_NODE, WRITE_PERCENT, REQUESTS));
        return runs;
    }

    private static void showStatements(Map<String, Run> runs, PrintStream out) {
        out.printf(
                "%nOne instance of a helpdesk serves requests, of which %d%% write. SQL statements per request:%n",
                WRITE_PERCENT);
        Run right = Objects.requireNonNull(runs.get("no cache"));
        runs.forEach((cache, run) -> out.printf(
                Locale.ROOT,
                "  %-9s %.2f, with %d wrong answers%n",
                cache,
                run.statementsPerRequest(),
                run.wrongAnswers(right).size()));
    }

    private static void showAnswers(PrintStream out) {
        out.println(
                "Two instances of a Hibernate application, A and B, share a database. All caches have their defaults.");
        out.println("Ehcache runs in each instance, unclustered. With Concord, A is a member and B its client.");

        Map<String, ?> noCache = Map.of("hibernate.cache.use_second_level_cache", "false");
        List<String> right = run(noCache, noCache);
        String address = Deployment.freeAddress();
        Map<String, List<String>> answers = new LinkedHashMap<>();
        answers.put("no cache", right);
        answers.put("Ehcache", run(ehcache(), ehcache()));
        answers.put(
                "Concord",
                run(
                        concord("concord:local?durability=memory&member=a&members=a=" + address),
                        concord("concord://" + address)));

        for (int i = 0; i < CASES.size(); i++) {
            out.printf("%n%s%n", CASES.get(i).title);
            for (Map.Entry<String, List<String>> each : answers.entrySet()) {
                String text = each.getValue().get(i);
                out.printf("  %-9s %s%s%n", each.getKey(), text, text.equals(right.get(i)) ? "" : "  <- STALE");
            }
        }
        out.println(
                "\nEhcache needs clustering for the first case, and for the others code or settings that evict the stale entries.");
    }

    private static List<String> run(Map<String, ?> settingsOfA, Map<String, ?> settingsOfB) {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        try (SessionFactory a = open(url, settingsOfA);
                SessionFactory b = open(url, settingsOfB)) {
            a.inTransaction(session -> session.persist(new Product(1, 10)));
            return CASES.stream()
                    .map(each -> answer(each, a, each.reader == Instance.A ? a : b))
                    .toList();
        }
    }

    private static String answer(Case question, SessionFactory writer, SessionFactory reader) {
        for (int i = 0; i < READS; i++) {
            var _ = reader.fromTransaction(question.read);
        }
        writer.inTransaction(question.write);
        return reader.fromTransaction(question.read);
    }

    private static SessionFactory open(String url, Map<String, ?> cache) {
        Configuration configuration = new Configuration()
                .addAnnotatedClass(Product.class)
                .addAnnotatedClass(Review.class)
                .setProperty("hibernate.connection.url", url)
                .setProperty("hibernate.hbm2ddl.auto", "update");
        configuration.getProperties().putAll(cache);
        return configuration.buildSessionFactory();
    }

    /** The session factory closes the manager. */
    private static Map<String, ?> ehcache() {
        return Map.of(
                FACTORY,
                "jcache",
                "hibernate.javax.cache.cache_manager",
                new EhcacheCachingProvider().getCacheManager());
    }

    private static Map<String, ?> concord(String uri) {
        return Map.of(FACTORY, "concord", "hibernate.cache.concord.uri", uri);
    }
}
