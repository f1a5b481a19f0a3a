package io.concordcache.examples;

import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.StoreHolder;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.cfg.Configuration;

/** An application process of {@link Sql}. Reads a JDBC URL, then responds to each line: a product name, or "health". */
final class SqlApplication {
    @Entity(name = "Product")
    @Cacheable
    static class Product {
        @Id
        String name = "";

        int price;
    }

    private SqlApplication() {}

    /** Takes the store's URI, a database schema and the schema action. */
    public static void main(String[] args) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try {
            SessionFactory factory = new Configuration()
                    .addAnnotatedClass(Product.class)
                    .setProperty("hibernate.cache.region.factory_class", "concord")
                    .setProperty("hibernate.cache.concord.uri", args[0])
                    .setProperty("hibernate.cache.concord.sql-changes", "all")
                    .setProperty("hibernate.default_schema", args[1])
                    .setProperty("hibernate.hbm2ddl.auto", args[2])
                    .setProperty("hibernate.connection.url", in.readLine()) // no argument: it may hold a password
                    .setProperty("hibernate.generate_statistics", "true")
                    .setProperty("hibernate.cache.concord.read-timeout", "off") // keeps the hits repeatable
                    .buildSessionFactory();
            System.out.println("up");
            in.lines()
                    .forEach(
                            line -> System.out.println(line.equals("health") ? health(factory) : price(factory, line)));
        } catch (RuntimeException e) {
            System.out.println(e);
        }
        Runtime.getRuntime().halt(0);
    }

    private static String health(SessionFactory factory) {
        StoreHolder regions = (StoreHolder) factory.getCache().unwrap(RegionFactory.class);
        Health health = Health.of(regions.store());
        return (health.healthy() ? "is healthy" : "is unhealthy") + ", and reports: " + health.lastError();
    }

    private static String price(SessionFactory factory, String name) {
        factory.getStatistics().clear();
        int price = factory.fromTransaction(session -> session.find(Product.class, name).price);
        return "reads " + price + " from the "
                + (factory.getStatistics().getSecondLevelCacheHitCount() > 0 ? "cache" : "database");
    }
}
