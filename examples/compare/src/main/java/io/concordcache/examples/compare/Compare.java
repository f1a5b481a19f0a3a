package io.concordcache.examples.compare;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.ehcache.jsr107.EhcacheCachingProvider;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** Reads after a commit without a cache, with Ehcache and with Concord. The instances A and B are session factories on one database. */
public final class Compare {
    private static final Logger HIBERNATE = Logger.getLogger("org.hibernate");
    private static final String FACTORY = "hibernate.cache.region.factory_class";
    private static final int READS = 100;

    private enum Instance {
        A,
        B
    }

    /** A commit on A, and a read that should show it. */
    private record Case(String title, Consumer<Session> write, Instance reader, Function<Session, String> read) {}

    /** @param statements the SQL statements of all reads before the commit */
    private record Answer(String text, long statements) {}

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
    public static void main(String[] args) throws IOException {
        HIBERNATE.setLevel(Level.SEVERE);
        show(System.out);
    }

    static void show(PrintStream out) throws IOException {
        out.println(
                "Two instances of a Hibernate application, A and B, share a database. All caches have their defaults.");
        out.println("Ehcache runs in each instance, unclustered. With Concord, A is a member and B its client.");

        Map<String, ?> noCache = Map.of("hibernate.cache.use_second_level_cache", "false");
        List<Answer> right = run(noCache, noCache);
        String address = freeAddress();
        Map<String, List<Answer>> answers = new LinkedHashMap<>();
        answers.put("no cache", right);
        answers.put("Ehcache", run(ehcache(), ehcache()));
        answers.put(
                "Concord",
                run(
                        concord("concord:local?durability=memory&member=a&members=a=" + address),
                        concord("concord://" + address)));

        for (int i = 0; i < CASES.size(); i++) {
            out.printf("%n%s%n", CASES.get(i).title);
            for (Map.Entry<String, List<Answer>> each : answers.entrySet()) {
                String text = each.getValue().get(i).text;
                out.printf("  %-9s %s%s%n", each.getKey(), text, text.equals(right.get(i).text) ? "" : "  <- STALE");
            }
        }
        out.printf("%nSQL statements of the %d reads before these commits:%n", READS * CASES.size());
        answers.forEach((cache, all) -> out.printf(
                "  %-9s %d%n", cache, all.stream().mapToLong(Answer::statements).sum()));
        out.println(
                "\nEhcache needs clustering for the first case, and for the others code or settings that evict the stale entries.");
    }

    private static List<Answer> run(Map<String, ?> settingsOfA, Map<String, ?> settingsOfB) {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        try (SessionFactory a = open(url, settingsOfA);
                SessionFactory b = open(url, settingsOfB)) {
            a.inTransaction(session -> session.persist(new Product(1, 10)));
            return CASES.stream()
                    .map(each -> answer(each, a, each.reader == Instance.A ? a : b))
                    .toList();
        }
    }

    private static Answer answer(Case question, SessionFactory writer, SessionFactory reader) {
        reader.getStatistics().clear();
        for (int i = 0; i < READS; i++) {
            var _ = reader.fromTransaction(question.read);
        }
        long statements = reader.getStatistics().getPrepareStatementCount();
        writer.inTransaction(question.write);
        return new Answer(reader.fromTransaction(question.read), statements);
    }

    private static SessionFactory open(String url, Map<String, ?> cache) {
        Configuration configuration = new Configuration()
                .addAnnotatedClass(Product.class)
                .addAnnotatedClass(Review.class)
                .setProperty("hibernate.connection.url", url)
                .setProperty("hibernate.hbm2ddl.auto", "update")
                .setProperty("hibernate.generate_statistics", "true");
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

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
