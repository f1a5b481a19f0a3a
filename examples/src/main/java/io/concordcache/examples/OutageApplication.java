package io.concordcache.examples;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;

/** An instance of the shop in {@link Outage}. Responds to each line: "create", "sell" or "read". */
final class OutageApplication {
    private static final String TEA = "tea";

    @Entity(name = "Article")
    @Cacheable
    static class Article {
        @Id
        String name = TEA;

        int sold;
    }

    private OutageApplication() {}

    /** Returns all that an instance sets for its cache. */
    static Map<String, String> cacheProperties(String uri) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("hibernate.cache.region.factory_class", "concord");
        properties.put("hibernate.cache.concord.uri", uri);
        properties.put("hibernate.cache.concord.on-unavailable", "outbox");
        properties.put("hibernate.cache.concord.outbox-lease", "all");
        return properties;
    }

    /** Takes the store's URI and a JDBC URL. */
    public static void main(String[] args) {
        try {
            Configuration configuration = new Configuration().addAnnotatedClass(Article.class);
            cacheProperties(args[0]).forEach(configuration::setProperty);
            SessionFactory factory = configuration
                    .setProperty("hibernate.connection.url", args[1])
                    .setProperty("hibernate.hbm2ddl.auto", "update")
                    .setProperty("hibernate.generate_statistics", "true")
                    .buildSessionFactory();
            System.out.println("ok");
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> System.out.println(answer(factory, line)));
        } catch (RuntimeException e) {
            System.out.println(e);
        }
        Runtime.getRuntime().halt(0);
    }

    private static String answer(SessionFactory factory, String command) {
        switch (command) {
            case "create" -> factory.inTransaction(session -> session.persist(new Article()));
            case "sell" -> factory.inTransaction(session -> session.find(Article.class, TEA).sold++);
            default -> {
                factory.getStatistics().clear();
                int sold = factory.fromTransaction(session -> session.find(Article.class, TEA).sold);
                return sold + (factory.getStatistics().getSecondLevelCacheHitCount() > 0 ? " hit" : " miss");
            }
        }
        return "ok";
    }
}
