package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.table;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;
import javax.cache.configuration.MutableConfiguration;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.flywaydb.core.Flyway;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.Query;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionTemplate;

/** Instances of a Spring Boot application with jOOQ, MyBatis, and Flyway or Liquibase. Its only setting for Concord, besides the server, is the switch. */
@Timeout(300)
class SqlLibrariesIT {
    private static final Field<Long> ID = field("id", Long.class);
    private static final Field<Integer> PRICE = field("price", Integer.class);

    @Entity(name = "Product")
    @Cacheable
    static class Product {
        @Id
        long id;

        int price;
        String name;
    }

    interface Prices {
        @Update("update product set price = #{price} where id = #{id}")
        void set(@Param("id") long id, @Param("price") int price);

        @Select("select price from product where id = #{id}")
        int get(long id);
    }

    static class CachedPrices {
        private final JdbcTemplate jdbc;

        CachedPrices(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @org.springframework.cache.annotation.Cacheable("prices")
        public int of(long id) {
            return jdbc.queryForObject("select price from product where id = ?", Integer.class, id);
        }
    }

    @EnableAutoConfiguration
    @EnableCaching
    @Import(CachedPrices.class)
    static class Application {
        @Bean
        PersistenceManagedTypes entities() {
            return PersistenceManagedTypes.of(Product.class.getName());
        }

        @Bean
        @Profile("rebuilt")
        ApplicationRunner rebuild(DataSource database) {
            return _ -> {
                Flyway flyway = Flyway.configure()
                        .dataSource(database)
                        .cleanDisabled(false)
                        .load();
                flyway.clean();
                flyway.migrate();
            };
        }

        @Bean
        @Profile("decorated")
        CacheManager decoratedManager(javax.cache.CacheManager concord) {
            if (concord.getCache("prices") == null) {
                concord.createCache("prices", new MutableConfiguration<>());
            }
            return new TransactionAwareCacheManagerProxy(new JCacheCacheManager(concord));
        }
    }

    private final ConcordCachingProvider server = new ConcordCachingProvider();
    private final String address = FreePorts.address();
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

    @BeforeEach
    void startServer() {
        server.getCacheManager(URI.create("concord:local?durability=memory&members=" + address), null);
    }

    @AfterEach
    void stop() {
        instances.forEach(ConfigurableApplicationContext::close);
        server.close();
    }

    /** @param afterMigration runs before the instance creates its session factory */
    private ApplicationContext start(
            String url, String tool, int version, Runnable afterMigration, String... arguments) {
        BeanPostProcessor hook = new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (name.equals("entityManagerFactory")) {
                    afterMigration.run();
                }
                return bean;
            }
        };
        instances.addFirst(new SpringApplicationBuilder(Application.class)
                .initializers(context -> context.getBeanFactory().addBeanPostProcessor(hook))
                .properties(
                        "concord.hibernate.enabled=true",
                        "concord.servers=" + address,
                        "spring.main.banner-mode=off",
                        "spring.datasource.url=" + url,
                        "spring.jpa.hibernate.ddl-auto=validate",
                        "spring.jpa.properties.hibernate.generate_statistics=true",
                        "spring.jpa.properties.hibernate.session.events.log=false",
                        "spring.flyway.enabled=" + tool.equals("flyway"),
                        "spring.flyway.target=" + version,
                        "spring.liquibase.enabled=" + tool.equals("liquibase"),
                        "spring.liquibase.analytics-enabled=false",
                        "spring.liquibase.change-log=db/changelog/products.sql",
                        "spring.liquibase.label-filter=v1,v" + version)
                .run(arguments));
        return instances.getFirst();
    }

    private static String createDatabase(String product) throws IOException {
        return product.equals("H2")
                ? "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"
                : SharedServers.take(Database.valueOf(product)).createDatabase();
    }

    /** Returns whether the answer, which must be the expected one, took no statement. */
    private static boolean hits(ApplicationContext instance, long id, int expected) {
        EntityManagerFactory factory = instance.getBean(EntityManagerFactory.class);
        Statistics statistics = factory.unwrap(SessionFactory.class).getStatistics();
        long before = statistics.getPrepareStatementCount();
        try (EntityManager entities = factory.createEntityManager()) {
            assertThat(entities.find(Product.class, id).price).isEqualTo(expected);
        }
        return statistics.getPrepareStatementCount() == before;
    }

    private static void awaitHit(ApplicationContext instance, long id, int expected) {
        await().pollInSameThread().until(() -> hits(instance, id, expected));
    }

    @ParameterizedTest
    @CsvSource({
        "H2, flyway",
        "H2, liquibase",
        "POSTGRESQL, flyway",
        "POSTGRESQL, liquibase",
        "MARIADB, flyway",
        "MARIADB, liquibase"
    })
    void eachWriteAndMigrationIsSeenAndOtherRowsKeepTheirHits(String product, String tool) throws IOException {
        String url = createDatabase(product);
        ApplicationContext reader = start(url, tool, 1, () -> {});
        awaitHit(reader, 2, 20);

        ApplicationContext writer = start(url, tool, 1, () -> {});
        assertThat(hits(reader, 2, 20)).as("after a start without migrations").isTrue();

        int price = 10;
        for (IntConsumer write : writesOf(writer)) {
            awaitHit(reader, 1, price);
            write.accept(++price);
            awaitHit(reader, 1, price);
            assertThat(hits(reader, 2, 20)).as("after write %d", price - 10).isTrue();
        }

        ApplicationContext upgraded = start(url, tool, 2, () -> hits(reader, 2, 2000));
        awaitHit(upgraded, 1, price * 100);
        awaitHit(reader, 1, price * 100);
    }

    private static int cachedPrice(ApplicationContext instance) {
        return instance.getBean(CachedPrices.class).of(1);
    }

    @ParameterizedTest
    @CsvSource({"H2, flyway", "H2, liquibase", "POSTGRESQL, flyway", "MARIADB, liquibase"})
    void aMigrationDiscardsTheResultsOfMethodsButNoDirectPut(String product, String tool) throws IOException {
        String url = createDatabase(product);
        String onlySpring = "--concord.hibernate.enabled=false";
        ApplicationContext running = start(url, tool, 1, () -> {}, onlySpring);
        assertThat(cachedPrice(running)).isEqualTo(10);
        running.getBean(CacheManager.class).getCache("prices").put("direct", "kept");
        JdbcTemplate jdbc = running.getBean(JdbcTemplate.class);
        jdbc.update("update product set price = 11 where id = 1");

        assertThat(cachedPrice(start(url, tool, 1, () -> {}, onlySpring)))
                .as("a hit after a start without migrations")
                .isEqualTo(10);

        ApplicationContext upgraded = start(url, tool, 2, () -> {}, onlySpring);
        await().until(() -> cachedPrice(running) == 1100);
        jdbc.update("update product set price = 12 where id = 1");
        assertThat(cachedPrice(upgraded)).as("a hit").isEqualTo(1100);
        assertThat(upgraded.getBean(CacheManager.class).getCache("prices").get("direct", String.class))
                .isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"flyway", "liquibase"})
    void aLazyMigrationDiscardsTheResultsOfMethods(String tool) throws IOException {
        String url = createDatabase("H2");
        String[] lazy = {
            "--concord.hibernate.enabled=false",
            "--spring.main.lazy-initialization=true",
            "--spring.autoconfigure.exclude=org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
        };
        ApplicationContext running = start(url, tool, 1, () -> {}, lazy);
        assertThat(cachedPrice(running)).isEqualTo(10);
        running.getBean(JdbcTemplate.class).update("update product set price = 11 where id = 1");

        assertThat(cachedPrice(start(url, tool, 1, () -> {}, lazy))).as("a hit").isEqualTo(10);
        assertThat(cachedPrice(start(url, tool, 2, () -> {}, lazy))).isEqualTo(1100);
    }

    @Test
    void theNextStartNoticesTheMigrationOfAStartThatFailed() throws IOException {
        String url = createDatabase("H2");
        String onlySpring = "--concord.hibernate.enabled=false";
        assertThat(cachedPrice(start(url, "liquibase", 1, () -> {}, onlySpring)))
                .isEqualTo(10);
        Runnable failure = () -> {
            throw new IllegalStateException("after the migration");
        };
        assertThatThrownBy(() -> start(url, "liquibase", 2, failure, onlySpring))
                .hasRootCauseMessage("after the migration");

        assertThat(cachedPrice(start(url, "liquibase", 2, () -> {}, onlySpring)))
                .isEqualTo(1000);
    }

    @Test
    void anApplicationWithoutAToolNoticesTheMigrationsOfAJobAndOfARunner() throws IOException {
        String url = createDatabase("H2");
        String onlySpring = "--concord.hibernate.enabled=false";
        Flyway.configure().dataSource(url, "sa", "").target("1").load().migrate();
        ApplicationContext running = start(url, "none", 1, () -> {}, onlySpring);
        assertThat(cachedPrice(running)).isEqualTo(10);
        running.getBean(JdbcTemplate.class).update("update product set price = 11 where id = 1");
        assertThat(cachedPrice(start(url, "none", 1, () -> {}, onlySpring)))
                .as("a hit")
                .isEqualTo(10);

        Flyway.configure().dataSource(url, "sa", "").load().migrate();
        assertThat(cachedPrice(start(url, "none", 2, () -> {}, onlySpring))).isEqualTo(1100);
        assertThat(cachedPrice(start(url, "none", 2, () -> {}, onlySpring, "--spring.profiles.active=rebuilt")))
                .isEqualTo(1000);
    }

    @Test
    void aMigrationDiscardsTheResultsBehindADecoratedManager() throws IOException {
        String url = createDatabase("H2");
        String[] decorated = {"--concord.hibernate.enabled=false", "--spring.profiles.active=decorated"};
        assertThat(cachedPrice(start(url, "flyway", 1, () -> {}, decorated))).isEqualTo(10);
        assertThat(cachedPrice(start(url, "flyway", 2, () -> {}, decorated))).isEqualTo(1000);
    }

    @Test
    void theDatabaseCheckDiscardsTheResultsOfMethods() throws IOException {
        String url = createDatabase("POSTGRESQL");
        ApplicationContext running = start(url, "flyway", 1, () -> {});
        assertThat(cachedPrice(running)).isEqualTo(10);

        DatabaseServer.execute(url, "update product set price = 11", "delete from flyway_schema_history");

        await().until(() -> cachedPrice(running) == 11);
    }

    /** Each sets the price of product 1. */
    private static List<IntConsumer> writesOf(ApplicationContext instance) {
        DSLContext jooq = instance.getBean(DSLContext.class);
        SqlSessionFactory sessions = instance.getBean(SqlSessionFactory.class);
        sessions.getConfiguration().addMapper(Prices.class);
        Prices prices = instance.getBean(SqlSessionTemplate.class).getMapper(Prices.class);
        Prices batched = new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(Prices.class);
        TransactionTemplate transactions = instance.getBean(TransactionTemplate.class);
        return List.of(
                price -> update(jooq, price).execute(),
                price -> jooq.transaction(inner -> update(inner.dsl(), price).execute()),
                price -> jooq.batch(update(jooq, 0), update(jooq, price)).execute(),
                price -> prices.set(1, price),
                price -> transactions.executeWithoutResult(_ -> {
                    prices.set(1, price);
                    assertThat(prices.get(1)).isEqualTo(price);
                }),
                price -> transactions.executeWithoutResult(_ -> {
                    batched.set(1, 0);
                    batched.set(1, price);
                }));
    }

    private static Query update(DSLContext jooq, int price) {
        return jooq.update(table("product")).set(PRICE, price).where(ID.eq(1L));
    }
}
