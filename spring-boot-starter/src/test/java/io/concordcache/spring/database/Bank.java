package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.spring.Boot;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with transactions, cached methods and, optionally, Hibernate. */
final class Bank {
    final JdbcTemplate jdbc;
    final Balances balances;
    private final ApplicationContext context;
    private long lastId;

    @EnableCaching
    static class Caching {}

    Bank(ApplicationContext context) {
        this.context = context;
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        balances = context.getBean(Balances.class);
    }

    /** Returns the URL of a database with 200 accounts and cards, each with a balance of 100. */
    static String createDatabase(PostgresqlServer server) {
        String url = server.createDatabase();
        DatabaseServer.execute(
                url,
                "create table account (id bigint primary key, balance int, name varchar(255))",
                "create table account_tags (account_id bigint references account, tags varchar(255))",
                "create table card (id bigint primary key, version int, balance int, issuer varchar(255))",
                "insert into account select generate_series(1, 200), 100",
                "insert into card select generate_series(1, 200), 0, 100");
        return url;
    }

    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        return pool;
    }

    static ApplicationContextRunner withJdbc(DataSource source) {
        return application(source, "DataSourceTransactionManagerAutoConfiguration");
    }

    static ApplicationContextRunner withJpa(DataSource source) {
        return application(source, "HibernateJpaAutoConfiguration")
                .withBean(
                        PersistenceManagedTypes.class,
                        () -> PersistenceManagedTypes.of(Account.class.getName(), Account.Card.class.getName()))
                .withPropertyValues("spring.jpa.hibernate.ddl-auto=none");
    }

    static ApplicationContextRunner withSecondLevelCache(DataSource source) {
        return withJpa(source)
                .withPropertyValues(
                        "concord.hibernate.enabled=true", "spring.jpa.properties.hibernate.cache.use_query_cache=true");
    }

    private static ApplicationContextRunner application(DataSource source, String persistence) {
        return Boot.with(persistence)
                .withBean(DataSource.class, () -> source)
                .withUserConfiguration(Caching.class, Balances.class)
                .withPropertyValues("spring.cache.cache-names=balances");
    }

    /** The leader advances its clock for this step, although it refuses the step. */
    void advanceStoreClock(int seconds) {
        CacheStore store = context.getBean(ConcordCacheManager.class)
                .unwrap(StoreHolder.class)
                .store();
        long ahead = Stamp.next(Stamp.ZERO, store.nowMillis() + 1000L * seconds);
        store.execute(new Command.Sharding(new ShardCommand.Activate(0, 0, 0, ahead)));
    }

    long unusedId() {
        return ++lastId;
    }

    EntityManager entities() {
        return SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    }

    Account account(long id) {
        return entities().find(Account.class, id);
    }

    int select(long id) {
        return jdbc.queryForObject("select balance from account where id = ?", Integer.class, id);
    }

    int update(long id, int balance) {
        jdbc.update("update account set balance = ? where id = ?", balance, id);
        return balance;
    }

    /** Makes PostgreSQL roll the transaction back at its commit. */
    void ignoreAFailedStatement() {
        assertThatThrownBy(() -> jdbc.execute("select 1 / 0")).isInstanceOf(DataAccessException.class);
    }

    TransactionTemplate newTransaction() {
        TransactionTemplate transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return transaction;
    }

    <T> T write(Supplier<T> work) {
        return newTransaction().execute(status -> work.get());
    }

    <T> T read(Supplier<T> work) {
        TransactionTemplate transaction = newTransaction();
        transaction.setReadOnly(true);
        return transaction.execute(status -> work.get());
    }

    /** Binds an entity manager as open-in-view does. */
    <T> T inView(Supplier<T> request) {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager manager = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(manager));
            return request.get();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }
}
