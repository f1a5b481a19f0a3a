package io.concordcache.examples;

import io.concordcache.hibernate.CacheReport;
import jakarta.persistence.EntityManagerFactory;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** Changes a cached row behind Hibernate. A verified hit finds the wrong entry, and evicts it for all applications. */
public final class Verify {
    private static final String URL = "jdbc:h2:mem:verify";
    private static final Logger HIBERNATE = Logger.getLogger("org.hibernate");

    private Verify() {}

    /** Takes no arguments. */
    public static void main(String[] args) throws SQLException {
        HIBERNATE.setLevel(Level.SEVERE);
        show(System.out);
    }

    /** A and B are session factories in this JVM that share a database and a cache. */
    static void show(PrintStream out) throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL);
                Statement script = connection.createStatement();
                SessionFactory a = open("off");
                SessionFactory b = open("100%")) {
            out.println("A and B share a cache. Only B has hibernate.cache.concord.verify=100%.");
            a.inTransaction(session -> session.persist(new Country("nl", "Holland")));
            out.println("  A " + read(a));
            out.println("  B " + read(b));

            checkAsATestWould(b);

            out.println("\nA script renames the country to Netherlands by plain SQL, which the cache cannot see.");
            script.executeUpdate("update Country set name = 'Netherlands'");
            out.println("  A " + read(a));
            out.println("  B " + read(b));

            out.println("\nB has evicted the entry for both.");
            out.println("  A " + read(a));
            out.println("  A " + read(a));

            out.println("\nThe report of B:");
            out.print(CacheReport.of(b).toString().indent(2));
        }
    }

    /** Throws unless hits were compared, and none was wrong. */
    private static void checkAsATestWould(EntityManagerFactory entityManagerFactory) {
        CacheReport.of(entityManagerFactory).requireVerified(Country.class.getName());
    }

    private static SessionFactory open(String verifiedShare) {
        return new Configuration()
                .addAnnotatedClass(Country.class)
                .setProperty("hibernate.connection.url", URL)
                .setProperty("hibernate.hbm2ddl.auto", "update")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.cache.region.factory_class", "concord")
                .setProperty("hibernate.cache.concord.uri", "concord:local")
                .setProperty("hibernate.cache.concord.verify", verifiedShare)
                .buildSessionFactory();
    }

    private static String read(SessionFactory factory) {
        factory.getStatistics().clear();
        CacheReport before = CacheReport.of(factory);
        Country country = factory.fromTransaction(session -> session.find(Country.class, "nl"));
        CacheReport after = CacheReport.of(factory);

        String source = factory.getStatistics().getPrepareStatementCount() == 0 ? "cache" : "database";
        String answer = "reads " + country.name + " from the " + source;
        if (after.verifiedHits() == before.verifiedHits()) {
            return answer;
        }
        return answer + ": the cached entry is " + (after.wrongHits() > before.wrongHits() ? "WRONG" : "right");
    }
}
