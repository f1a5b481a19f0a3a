package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.concordcache.hibernate.ConcordDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Jta;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreUnavailableException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JDBC writes in outages, in JTA, with lost answers, and at their limits. */
@Tag("slow")
class JdbcFailuresTest extends ShopFixture {
    private static final String PREFIX = "hibernate.cache.concord.";
    private static final String CASCADING = "delete from Visit where id = 10";

    private final AtomicLong skippedMillis = new AtomicLong();
    private final LocalStore store = new LocalStore(() -> System.currentTimeMillis() + skippedMillis.get());
    private final OutageStore cut = new OutageStore(store);
    private volatile boolean isReplayLate;
    private final CacheStore ofReader = intercept(CacheStore.class, store, "cache", call -> {
        if (isReplayLate) {
            throw new StoreUnavailableException("the outbox cannot be replayed yet");
        }
        return call.call();
    });
    private final List<SoftLockCommand.SoftLock> locks = new CopyOnWriteArrayList<>();
    private final TransactionManager manager = Jta.manager();
    private final Map<String, Object> settings = new HashMap<>();
    private Jta.Connections enlisted;

    enum Mode {
        AUTO_COMMIT,
        LOCAL,
        JTA
    }

    private void open(Mode mode, Map<String, String> more) {
        url = newH2Url();
        createTables();
        settings.putAll(more);
        settings.put("hibernate.connection.url", url);
        settings.put("hibernate.cache.region.factory_class", "concord");
        settings.put(PREFIX + "store", ofReader);
        reader = new Databases().open(settings, ENTITIES);
        settings.put(PREFIX + "store", cut);
        settings.put(JdbcObserver.PROPERTY, observer);
        if (mode == Mode.JTA) {
            enlisted = new Jta.Connections(url);
            settings.put("hibernate.transaction.coordinator_class", "jta");
            settings.put("hibernate.transaction.jta.platform", "JBossTS");
            settings.put("hibernate.connection.provider_class", enlisted);
        }
        writer = new Databases().open(settings, ENTITIES);
        restock();
        cut.beforeExecute(command -> {
            if (command instanceof SoftLockCommand.SoftLock lock) {
                locks.add(lock);
            }
        });
    }

    @AfterEach
    void close() throws Exception {
        if (manager.getTransaction() != null) {
            manager.rollback();
        }
        cut.endOutage();
        writer.close();
        reader.close();
        store.close();
    }

    private void write(Mode mode, String sql, Object... parameters) throws Exception {
        if (mode == Mode.JTA) {
            manager.begin();
            executeEnlisted(sql, parameters);
            manager.commit();
        } else {
            jdbc(connection -> {
                connection.setAutoCommit(mode == Mode.AUTO_COMMIT);
                execute(connection, sql, parameters);
                if (mode == Mode.LOCAL) {
                    connection.commit();
                }
                assertThat(connection.getAutoCommit()).isEqualTo(mode == Mode.AUTO_COMMIT);
            });
        }
    }

    private void executeEnlisted(String sql, Object... parameters) throws SQLException {
        try (Connection connection = observer.observe(enlisted.getConnection())) {
            execute(connection, sql, parameters);
        }
    }

    private String storedPrice() {
        return DatabaseServer.select(url, "select price from Product where id = 1");
    }

    @ParameterizedTest
    @EnumSource
    void inAnOutageOnlyWritesOfCachedTablesFail(Mode mode) throws Exception {
        open(mode, Map.of());
        cut.startOutage();
        assertThatThrownBy(() -> write(mode, RAISE, 1L))
                .isInstanceOf(
                        switch (mode) {
                            case AUTO_COMMIT -> SQLTransientException.class;
                            case LOCAL -> SQLTransactionRollbackException.class;
                            case JTA -> RollbackException.class;
                        })
                .hasStackTraceContaining(PREFIX + "on-unavailable");
        assertThat(storedPrice()).isEqualTo("10");
        write(mode, "insert into Visit values (1)");
        write(mode, "select price from Product");
        cut.endOutage();
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @EnumSource
    void theOutboxRecordsAWriteInItsTransaction(Mode mode) throws Exception {
        open(mode, Map.of(PREFIX + "on-unavailable", "outbox", PREFIX + "outbox-poll", "50ms"));
        cut.startOutage();
        write(mode, RAISE, 1L);
        assertThat(storedPrice()).isEqualTo("12");
        eventually().until(() -> price(reader) == 12); // the writer is still cut off
        cut.endOutage();
        assertNoNodeIsStale();
    }

    @Test
    void aWriteIsRolledBackIfTheOutboxFails() {
        open(Mode.AUTO_COMMIT, Map.of(PREFIX + "on-unavailable", "outbox"));
        cut.startOutage();
        DatabaseServer.execute(url, "alter table concord_outbox add check (query_space < 0)");
        assertThatThrownBy(() -> write(Mode.AUTO_COMMIT, RAISE, 1L)).isInstanceOf(SQLTransientException.class);
        assertThat(storedPrice()).isEqualTo("10");
    }

    @Test
    void degradeInvalidatesWhenTheStoreIsBack() throws Exception {
        open(Mode.AUTO_COMMIT, Map.of(PREFIX + "on-unavailable", "degrade", PREFIX + "time-to-live", "1h"));
        cut.startOutage();
        write(Mode.AUTO_COMMIT, RAISE, 1L);
        assertThat(price(writer)).isEqualTo(12);
        cut.endOutage();
        eventually().until(() -> price(reader) == 12);
    }

    @Test
    void aJtaTransactionTakesOneLockForAllItsConnections() throws Exception {
        open(Mode.JTA, Map.of());
        manager.begin();
        executeEnlisted(RAISE, 1L);
        executeEnlisted(RAISE, 2L);
        assertThat(price(writer)).isEqualTo(12);
        assertThat(price(reader)).isEqualTo(10);
        assertThat(locks).isEmpty();
        manager.commit();
        assertThat(locks).hasSize(1);
        assertNoNodeIsStale();
    }

    @Test
    void jdbcCanUseJtaWhileHibernateDoesNot() throws Exception {
        open(Mode.LOCAL, Map.of("hibernate.transaction.jta.platform", "JBossTS"));
        enlisted = new Jta.Connections(url);
        manager.begin();
        executeEnlisted(RAISE, 1L);
        eventually().until(() -> isHit(reader, session -> session.find(Product.class, 1L)));
        manager.commit();
        assertNoNodeIsStale();
    }

    /** Opens the nodes, and then adds a foreign key by which {@link #CASCADING} deletes a product. */
    private void openWithUnknownCascade(Mode mode) {
        open(mode, Map.of());
        DatabaseServer.execute(
                url,
                "alter table Visit alter id set not null",
                "alter table Visit add primary key (id)",
                "insert into Visit values (10), (20)",
                "alter table Product add foreign key (price) references Visit (id) on delete cascade");
    }

    private void rereadCatalog() throws Exception {
        write(Mode.AUTO_COMMIT, "create view Prices as select price from Product");
        awaitHits();
    }

    private static void cascade(Connection connection, boolean isQuery) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (isQuery) {
                statement
                        .executeQuery("select id from old table (" + CASCADING + ")")
                        .close();
            } else {
                statement.executeUpdate(CASCADING);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJtaTransactionThatSpansANewCascadeLocksEverything(boolean isQuery) throws Exception {
        openWithUnknownCascade(Mode.JTA);
        manager.begin();
        try (Connection connection = observer.observe(enlisted.getConnection())) {
            cascade(connection, isQuery);
        }
        Transaction spanning = manager.suspend();
        rereadCatalog();
        manager.resume(spanning);
        manager.commit();
        assertNoNodeIsStale();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soDoesALocalOne(boolean commitsBySql) throws Exception {
        openWithUnknownCascade(Mode.LOCAL);
        jdbc(connection -> {
            connection.setAutoCommit(false);
            cascade(connection, !commitsBySql);
            rereadCatalog();
            if (commitsBySql) {
                execute(connection, "commit");
            } else {
                connection.commit();
            }
            assertNoNodeIsStale();
        });
    }

    /** A statement that waits for the lock of a migration runs in this order. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStatementInAutoCommitThatSpansANewCascadeInvalidatesEverything(boolean endsInOutage) throws Exception {
        openWithUnknownCascade(Mode.AUTO_COMMIT);
        try (Connection connection = intercepting("execute", call -> {
            rereadCatalog();
            if (endsInOutage) {
                cut.startOutage();
            }
            return call.call();
        })) {
            execute(connection, CASCADING);
            if (endsInOutage) {
                cut.endOutage();
                eventually().until(() -> view(reader).contains("none"));
            }
            assertNoNodeIsStale();
        }
    }

    @Test
    void aTransactionThatSpansTheStartOfASessionFactoryLocksEverything() throws Exception {
        open(Mode.LOCAL, Map.of());
        writer.close();
        jdbc(connection -> {
            connection.setAutoCommit(false);
            execute(connection, RAISE, 1L);
            writer = new Databases().open(settings, ENTITIES);
            awaitHits();
            connection.commit();
        });
        assertNoNodeIsStale();
    }

    /** The store has not heard of the write, and only the lost lease tells that it may not have. */
    @Test
    void aCommitThroughTheOutboxDoesNotPassForAnotherProgram() {
        open(Mode.AUTO_COMMIT, Map.of(PREFIX + "on-unavailable", "outbox", PREFIX + "outbox-lease", "all"));
        isReplayLate = true;
        reader.inTransaction(session -> {
            Product hit = session.find(Product.class, 1L);
            cut.startOutage();
            assertThatCode(() -> write(Mode.AUTO_COMMIT, RAISE, 1L)).doesNotThrowAnyException();
            hit.name = "green tea";
        });
        isReplayLate = false;
        cut.endOutage();
        assertNoNodeIsStale();
    }

    @Test
    void aStatementDuringTheCompletionIsLocked() throws Exception {
        open(Mode.JTA, Map.of());
        manager.begin();
        executeEnlisted(RAISE, 2L);
        manager.getTransaction().registerSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                try {
                    assertThat(locks).hasSize(1);
                    executeEnlisted(RAISE, 1L);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }

            @Override
            public void afterCompletion(int status) {}
        });
        manager.commit();
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    /** The transaction then accepts no further ordinary synchronization. */
    @Test
    void anInterposedSynchronizationCanRunTheFirstWrite() throws Exception {
        open(Mode.JTA, Map.of());
        manager.begin();
        executeEnlisted("select 1");
        new TransactionSynchronizationRegistryImple().registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                try {
                    executeEnlisted(RAISE, 1L);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }

            @Override
            public void afterCompletion(int status) {}
        });
        manager.commit();

        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @Test
    void aConnectionThatOutlivesItsJtaTransactionIsStillObserved() throws Exception {
        open(Mode.JTA, Map.of());
        Connection driver = DriverManager.getConnection(url);
        try (Connection connection = observer.observe(driver)) {
            manager.begin();
            driver.setAutoCommit(false); // as a container does, below the proxy
            execute(connection, "update Product set name = 'salt' where id = 9");
            manager.commit();
            driver.setAutoCommit(true);

            execute(connection, "truncate table Product");
            assertNoNodeIsStale();
            restock();

            connection.setAutoCommit(false);
            execute(connection, RAISE, 1L);
            assertThat(isHit(writer, session -> session.find(Product.class, 1L)))
                    .isFalse();
            connection.rollback();
        }
    }

    @Test
    void whatADoomedJtaTransactionWritesIsNotCached() throws Exception {
        open(Mode.JTA, Map.of());
        writer.getCache().evict(Product.class, 1L);
        manager.begin();
        executeEnlisted("select 1");
        manager.setRollbackOnly();
        executeEnlisted(RAISE, 1L);
        assertThat(price(writer)).isEqualTo(12);
        manager.rollback();
        assertThat(price(reader)).isEqualTo(10);
        assertNoNodeIsStale();
    }

    @Test
    void aCommitWithoutAnAnswerStaysLocked() throws Exception {
        open(Mode.LOCAL, Map.of());
        AtomicReference<Callable<Object>> late = new AtomicReference<>();
        try (Connection connection = intercepting("commit", commit -> {
            late.set(commit);
            throw new SQLException("no answer", "08006");
        })) {
            connection.setAutoCommit(false);
            execute(connection, RAISE, 1L);
            assertThatThrownBy(connection::commit).hasMessage("no answer");
            assertThat(price(reader)).isEqualTo(10);
            late.get().call();
            assertThat(price(reader)).isEqualTo(12);
        }
    }

    @Test
    void aLongStatementRenewsItsLock() throws Exception {
        open(Mode.AUTO_COMMIT, Map.of(PREFIX + "lock-timeout", "1s"));
        try (Connection connection = intercepting("execute", statement -> {
            for (int i = 0; i < 5; i++) {
                skippedMillis.addAndGet(300);
                int before = locks.size();
                eventually().until(() -> locks.size() > before);
            }
            assertThat(price(reader)).isEqualTo(10);
            Object result = statement.call();
            assertThat(price(reader)).isEqualTo(12);
            return result;
        })) {
            execute(connection, RAISE, 1L);
        }
        assertNoNodeIsStale();
    }

    @Test
    void theDriversClassLocksEverythingUntilTheConnectionCloses() throws Exception {
        open(Mode.AUTO_COMMIT, Map.of());
        jdbc(connection -> {
            JdbcConnection driver = connection.unwrap(JdbcConnection.class);
            view(reader);
            execute(driver, RAISE, 1L);
            assertThat(price(reader)).isEqualTo(12);
        });
        assertNoNodeIsStale();
    }

    @Test
    void aLargeBatchLocksItsRoleInsteadOfItsKeys() throws Exception {
        open(Mode.AUTO_COMMIT, Map.of());
        jdbc(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(RAISE)) {
                for (long id = 25_000; id > 0; id--) {
                    statement.setLong(1, id);
                    statement.addBatch();
                }
                statement.executeBatch();
            }
        });
        assertThat(locks)
                .singleElement()
                .satisfies(lock -> assertThat(lock.slots()).hasSizeLessThan(10));
        assertThat(price(reader)).isEqualTo(12);
        assertNoNodeIsStale();
    }

    @Test
    void aWriteCostsTheStoreWhatHibernatesDoesAndAnUnmappedOneNothing() throws Exception {
        open(Mode.LOCAL, Map.of());
        List<Command> commands = new CopyOnWriteArrayList<>();
        Thread own = Thread.currentThread();
        cut.beforeExecute(command -> {
            if (Thread.currentThread().equals(own)) {
                commands.add(command);
            }
        });
        write(Mode.LOCAL, "insert into Visit values (1)");
        write(Mode.AUTO_COMMIT, "update Visit set id = 2");
        assertThat(commands).isEmpty();
        writer.inTransaction(session -> session.find(Product.class, 1L).price = 11);
        int ofHibernate = commands.size();
        for (Mode mode : List.of(Mode.LOCAL, Mode.AUTO_COMMIT)) {
            commands.clear();
            write(mode, RAISE, 1L);
            assertThat(commands).isNotEmpty().hasSizeLessThanOrEqualTo(ofHibernate);
        }
    }

    public static final class OneTenant implements CurrentTenantIdentifierResolver<String> {
        @Override
        public String resolveCurrentTenantIdentifier() {
            return "one";
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrappedDataSourceIsObservedAndAnotherDatabaseIsNot(boolean hasTenants) throws Exception {
        open(
                Mode.AUTO_COMMIT,
                hasTenants ? Map.of("hibernate.tenant_identifier_resolver", OneTenant.class.getName()) : Map.of());
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(newH2Url());
        try (Connection connection = ConcordDataSource.wrap(source).getConnection()) {
            execute(connection, "create table Product (id bigint, price int)");
            execute(connection, RAISE, 1L);
        }
        assertThat(isHit(reader, ShopFixture::view)).isTrue();
        source.setURL(url);
        try (Connection connection = ConcordDataSource.wrap(source).getConnection()) {
            execute(connection, RAISE, 1L);
        }
        assertThat(price(reader)).isEqualTo(12);
        assertThat(ConcordDataSource.wrap(source).unwrap(JdbcDataSource.class)).isSameAs(source);
    }
}
