package io.concordcache.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.spring.Boot;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A running application with two products, which cost 10 and 20. */
final class Shop {
    static final String RAISE = "update product set price = 12 where id = 1";

    final DataSource source;
    final JdbcTemplate jdbc;
    final EntityManager entities;
    final TransactionTemplate transactions;
    private final Statistics statistics;

    Shop(ApplicationContext context) {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        source = context.getBean("dataSource", DataSource.class);
        jdbc = new JdbcTemplate(source);
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        statistics = factory.unwrap(SessionFactory.class).getStatistics();
    }

    /** Returns the URL of a new database. */
    static String database() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;USER=sa";
        fill(url);
        return url;
    }

    static void fill(String url) {
        fill(new DriverManagerDataSource(url));
    }

    static void fill(DataSource source) {
        JdbcTemplate setup = new JdbcTemplate(source);
        setup.execute("""
                create table product (id bigint primary key, price int, name varchar(255));
                create table product_tags (product_id bigint references product on delete cascade, tags varchar(255));
                create table audit (id bigint)""");
        reset(setup);
    }

    static void reset(JdbcTemplate jdbc) {
        jdbc.update("delete from product");
        jdbc.update("insert into product (id, price, name) values (1, 10, 'tea'), (2, 20, 'rice')");
        jdbc.update("insert into product_tags (product_id, tags) values (1, 'hot')");
    }

    /** Has Spring Boot's data source, unless the test adds one. */
    static ApplicationContextRunner application(String url) {
        return withoutSwitch(url).withPropertyValues("concord.hibernate.enabled=true");
    }

    static ApplicationContextRunner withoutSwitch(String url) {
        return Boot.with(
                        "DataSourceAutoConfiguration",
                        "HibernateJpaAutoConfiguration",
                        "SqlInitializationAutoConfiguration",
                        "DataSourceInitializationAutoConfiguration")
                .withBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(Product.class.getName()))
                .withPropertyValues(
                        "spring.datasource.url=" + url,
                        "spring.datasource.hikari.minimum-idle=0",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.jpa.properties.hibernate.cache.use_query_cache=true",
                        "spring.jpa.properties.hibernate.generate_statistics=true",
                        "spring.jpa.properties.hibernate.session.events.log=false");
    }

    static Function<EntityManager, Object> price(long id) {
        return entities -> entities.find(Product.class, id) instanceof Product found ? found.price : "none";
    }

    <T> T read(Function<EntityManager, T> reader) {
        return transactions.execute(_ -> reader.apply(entities));
    }

    /** Returns whether the answer, which must be the expected one, took no statement. */
    boolean hits(Function<EntityManager, ?> reader, Object expected) {
        long before = statistics.getPrepareStatementCount();
        assertThat((Object) read(reader)).isEqualTo(expected);
        return statistics.getPrepareStatementCount() == before;
    }

    /** Each answer until the first hit must be right. */
    void awaitHit(Function<EntityManager, ?> reader, Object expected) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> hits(reader, expected));
    }

    void assertSeesJdbcWrites() {
        awaitHit(price(1), 10);
        jdbc.update(RAISE);
        awaitHit(price(1), 12);
        transactions.executeWithoutResult(_ -> jdbc.update("update product set price = 14 where id = 1"));
        awaitHit(price(1), 14);
    }
}
