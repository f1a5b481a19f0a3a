package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.support.TransactionTemplate;

/** Isolation levels, rollbacks and plain SQL in Spring's transactions. */
@Tag("system")
@Timeout(120)
class PostgresqlTransactionsTest {
    private static PostgresqlServer server;

    private final String url = Bank.createDatabase(server) + CountingSockets.PARAMETER;
    private final HikariDataSource pool = Bank.pool(url);

    /** Where a transaction begins. */
    enum Surrounding {
        NOTHING,
        TRANSACTION,
        VIEW,
        USED_VIEW;

        <T> T run(Bank bank, Supplier<T> work) {
            Supplier<T> afterAQuery = () -> {
                bank.entities()
                        .createQuery("select count(*) from Card", Long.class)
                        .getSingleResult();
                return work.get();
            };
            return switch (this) {
                case NOTHING -> work.get();
                case TRANSACTION -> bank.write(afterAQuery);
                case VIEW -> bank.inView(work);
                case USED_VIEW -> bank.inView(afterAQuery);
            };
        }
    }

    @BeforeAll
    static void takeServer() throws IOException {
        server = SharedServers.takePostgresql();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    /** Returns a read-write and a read-only transaction. */
    private static List<TransactionTemplate> transactions(Bank bank, Isolation isolation) {
        List<TransactionTemplate> both = List.of(bank.newTransaction(), bank.newTransaction());
        both.forEach(transaction -> transaction.setIsolationLevel(isolation.value()));
        both.get(1).setReadOnly(true);
        return both;
    }

    private static long cachedAccount(Bank bank) {
        long id = bank.unusedId();
        bank.read(() -> bank.account(id));
        assertThat(bank.entities().getEntityManagerFactory().getCache().contains(Account.class, id))
                .isTrue();
        return id;
    }

    private static int sumDuringATransfer(Bank bank, Surrounding surrounding, TransactionTemplate transaction) {
        long from = cachedAccount(bank);
        long to = cachedAccount(bank);
        int sum = surrounding.run(
                bank,
                () -> transaction.execute(status -> {
                    int first = bank.account(from).balance;
                    bank.write(() -> {
                        bank.account(from).balance -= 50;
                        return bank.account(to).balance += 50;
                    });
                    bank.read(() -> bank.account(to));
                    return first + bank.account(to).balance;
                }));
        assertThat(bank.read(() -> bank.account(to).balance)).isEqualTo(150);
        return sum;
    }

    private static void depositTwice(Bank bank, Surrounding surrounding, TransactionTemplate transaction) {
        long id = cachedAccount(bank);
        surrounding.run(
                bank,
                () -> transaction.execute(outer -> {
                    Account account = bank.account(id);
                    transaction.execute(inner -> bank.account(id).balance += 10);
                    return account.balance += 20;
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isolationLevelsAreRespected(boolean isLazy) {
        Bank.withSecondLevelCache(isLazy ? new LazyConnectionDataSourceProxy(pool) : pool)
                .run(context -> {
                    Bank bank = new Bank(context);
                    SoftAssertions softly = new SoftAssertions();
                    for (Surrounding surrounding : Surrounding.values()) {
                        for (Isolation isolation : List.of(Isolation.REPEATABLE_READ, Isolation.SERIALIZABLE)) {
                            List<TransactionTemplate> both = transactions(bank, isolation);
                            both.forEach(
                                    transaction -> softly.assertThat(sumDuringATransfer(bank, surrounding, transaction))
                                            .as("%s in %s", transaction, surrounding)
                                            .isEqualTo(200));
                            softly.assertThatThrownBy(
                                            () -> depositTwice(bank, surrounding, both.get(0)),
                                            "%s in %s",
                                            isolation,
                                            surrounding)
                                    .isInstanceOf(ConcurrencyFailureException.class);
                        }
                    }
                    softly.assertAll();
                });
    }

    @Test
    void aLevelThatJdbcTemplateSetsCountsAtOnce() {
        Bank.withSecondLevelCache(pool).run(context -> {
            Bank bank = new Bank(context);
            ConnectionCallback<Object> byMethod = connection -> {
                connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
                return true;
            };
            for (Runnable setLevel : List.<Runnable>of(
                    () -> bank.jdbc.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"),
                    () -> bank.jdbc.execute(byMethod))) {
                long id = cachedAccount(bank);
                long unrelated = cachedAccount(bank);
                assertThatThrownBy(() -> bank.write(() -> {
                            setLevel.run();
                            Account account = bank.account(id);
                            bank.write(() -> {
                                assertThat(CountingSockets.roundTrips(() -> bank.account(unrelated)))
                                        .isZero();
                                return bank.account(id).balance += 10;
                            });
                            return account.balance += 20;
                        }))
                        .isInstanceOf(ConcurrencyFailureException.class);

                bank.newTransaction().executeWithoutResult(_ -> {
                    bank.select(unrelated);
                    assertThat(CountingSockets.roundTrips(() -> bank.account(unrelated)))
                            .isZero();
                });
            }
        });
    }

    private static Map<String, Integer> roundTripsOfMisses(ApplicationContextRunner application) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        application.run(context -> {
            Bank bank = new Bank(context);
            for (Surrounding surrounding : Surrounding.values()) {
                for (Isolation isolation :
                        List.of(Isolation.DEFAULT, Isolation.REPEATABLE_READ, Isolation.SERIALIZABLE)) {
                    for (TransactionTemplate transaction : transactions(bank, isolation)) {
                        Supplier<Integer> miss = () -> transaction.execute(status -> {
                            long id = bank.unusedId();
                            return bank.balances.get(id, () -> bank.account(id).balance);
                        });
                        counts.put(
                                transaction + " in " + surrounding,
                                CountingSockets.roundTrips(() -> surrounding.run(bank, miss)));
                    }
                }
            }
        });
        return counts;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aTransactionNeedsNoMoreRoundTripsThanWithoutACache(boolean isLazy) {
        DataSource source = isLazy ? new LazyConnectionDataSourceProxy(pool) : new DelegatingDataSource(pool);
        Map<String, Integer> uncached = roundTripsOfMisses(
                Bank.withJpa(source).withPropertyValues("concord.enabled=false", "spring.cache.type=none"));
        assertThat(uncached).doesNotContainValue(0);
        assertThat(roundTripsOfMisses(Bank.withSecondLevelCache(source)))
                .allSatisfy((name, count) -> assertThat(count).as(name).isEqualTo(uncached.get(name)));
    }

    @Test
    void hibernateCachesNoRolledBackFlush() {
        Bank.withSecondLevelCache(new LazyConnectionDataSourceProxy(pool)).run(context -> {
            Bank bank = new Bank(context);
            for (Runnable rollback : List.<Runnable>of(
                    () -> bank.jdbc.execute("rollback to savepoint s"), bank::ignoreAFailedStatement)) {
                long id = cachedAccount(bank);
                bank.newTransaction().executeWithoutResult(status -> {
                    bank.jdbc.execute("savepoint s");
                    bank.account(id).balance = 70;
                    bank.entities().find(Account.Card.class, id).balance = 70;
                    bank.entities().flush();
                    bank.entities().clear();
                    assertThat(bank.account(id).balance).isEqualTo(70);
                    rollback.run();
                });
                assertThat(bank.account(id).balance).isEqualTo(100);
                assertThat(bank.entities().find(Account.Card.class, id).balance).isEqualTo(100);
            }
        });
    }

    private static void assertNothingIsPublished(Bank bank, Function<Supplier<Integer>, Integer> rollingBack) {
        for (var method : List.<BiFunction<Long, Supplier<Integer>, Integer>>of(
                bank.balances::put, bank.balances::get, bank.balances::getOnce, bank.balances::getByJsr107)) {
            long inside = bank.unusedId();
            long around = bank.unusedId();
            assertThat(rollingBack.apply(() -> method.apply(inside, () -> bank.update(inside, 70))))
                    .isEqualTo(70);
            assertThat(method.apply(around, () -> rollingBack.apply(() -> bank.update(around, 70))))
                    .isEqualTo(70);
            assertThat(bank.balances.get(inside, () -> bank.select(inside)))
                    .as("inside")
                    .isEqualTo(100);
            assertThat(bank.balances.get(around, () -> bank.select(around)))
                    .as("around")
                    .isEqualTo(100);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMethodPublishesNothingAfterASilentRollback(boolean hasJpa) {
        (hasJpa ? Bank.withJpa(new LazyConnectionDataSourceProxy(pool)) : Bank.withJdbc(pool)).run(context -> {
            Bank bank = new Bank(context);
            assertNothingIsPublished(
                    bank,
                    work -> bank.write(() -> {
                        int result = work.get();
                        bank.ignoreAFailedStatement();
                        return result;
                    }));
        });
    }

    @Test
    void aMethodPublishesNothingAfterARollbackToASavepoint() {
        Bank.withJdbc(pool).run(context -> {
            Bank bank = new Bank(context);
            assertNothingIsPublished(
                    bank,
                    work -> bank.newTransaction().execute(status -> {
                        Object savepoint = status.createSavepoint();
                        int result = work.get();
                        status.rollbackToSavepoint(savepoint);
                        return result;
                    }));
        });
    }

    @Test
    void aMethodPublishesNothingAfterARollbackThatOnlyItsConnectionShows() {
        Bank.withSecondLevelCache(pool).run(context -> {
            Bank bank = new Bank(context);
            assertNothingIsPublished(
                    bank,
                    work -> bank.write(() -> {
                        bank.jdbc.execute("savepoint s");
                        int result = work.get();
                        bank.jdbc.execute("/* undo */ ROLLBACK TO s");
                        return result;
                    }));
            assertNothingIsPublished(
                    bank,
                    work -> bank.write(() -> bank.jdbc.execute((Connection connection) -> {
                        Savepoint savepoint = connection.setSavepoint();
                        int result = work.get();
                        connection.rollback(savepoint);
                        return result;
                    })));

            long id = bank.unusedId();
            bank.write(() -> {
                bank.jdbc.execute("savepoint s");
                bank.balances.put(id, () -> bank.update(id, 70));
                bank.jdbc.execute("rollback to s");
                assertThat(bank.balances.get(id, () -> bank.select(id))).isEqualTo(100);
                return null;
            });
            bank.write(() -> bank.balances.put(id, () -> {
                bank.jdbc.execute("SELECT 'rollback'");
                return bank.update(id, 80);
            }));
            assertThat(bank.balances.get(id, () -> 0)).isEqualTo(80);
        });
    }

    /** As in CDI, the transaction's connection is not bound to the thread when it commits. */
    @Test
    void aMethodPublishesNothingAfterAFailedStatementOnAnUnboundConnection() {
        Bank.withSecondLevelCache(pool).run(context -> {
            Bank bank = new Bank(context);
            long id = bank.unusedId();
            try (Connection unbound = context.getBean(DataSource.class).getConnection();
                    Statement statement = unbound.createStatement()) {
                unbound.setAutoCommit(false);
                statement.execute("update account set balance = 70 where id = " + id);
                bank.write(() -> {
                    bank.balances.put(id, () -> 70);
                    return assertThatThrownBy(() -> statement.execute("select 1 / 0"));
                });
                unbound.commit();
            }
            assertThat(bank.balances.get(id, () -> bank.select(id))).isEqualTo(100);
        });
    }

    @Test
    void aTransactionThatTheDatabaseKeepsFromWritingSharesItsLoadsAtOnce() {
        Bank.withJpa(pool).run(context -> {
            Bank bank = new Bank(context);
            bank.read(() -> {
                bank.balances.get(1, () -> bank.select(1));
                return assertThat(bank.write(() -> bank.balances.get(1, () -> 0)))
                        .isEqualTo(100);
            });
        });
    }

    @Test
    void aReadOnlyTransactionMayHaveWrittenIfTheDriverIgnoresTheFlag() {
        try (HikariDataSource ignoring = Bank.pool(url + "&readOnlyMode=ignore")) {
            Bank.withJpa(ignoring).run(context -> {
                Bank bank = new Bank(context);
                assertThatThrownBy(() -> bank.read(() -> {
                            bank.balances.get(1, () -> bank.update(1, 70));
                            throw new IllegalStateException("rolls back");
                        }))
                        .hasMessage("rolls back");
                assertThat(bank.balances.get(1, () -> bank.select(1))).isEqualTo(100);
            });
        }
    }

    @Test
    void aTransactionSeesItsOwnJdbcTemplateUpdate() {
        Bank.withSecondLevelCache(pool)
                .withPropertyValues(
                        "spring.jpa.hibernate.ddl-auto=update",
                        "spring.jpa.properties.hibernate.cache.concord.sql-changes=all")
                .run(context -> {
                    Bank bank = new Bank(context);
                    await().until(() -> CountingSockets.roundTrips(() -> bank.account(1)) == 0);
                    bank.write(() -> {
                        bank.update(1, 70);
                        return bank.account(1).name = "renamed";
                    });
                    assertThat(bank.select(1)).isEqualTo(70);
                });
    }

    /** A deferred trigger refuses a negative balance, and holds other commits back until the driver has given up. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyACommitThatTimesOutLeavesItsKeyLocked(boolean isJpa) {
        PostgresqlServer.execute(url, """
                create function hold() returns trigger language plpgsql as $$ begin
                    if new.balance < 0 then raise check_violation; end if;
                    perform pg_advisory_xact_lock(1);
                    return null;
                end $$;
                create constraint trigger hold after update on account initially deferred for each row execute function hold()
                """);
        pool.setJdbcUrl(url + "&socketTimeout=2");
        (isJpa ? Bank.withJpa(pool) : Bank.withJdbc(pool)).run(context -> {
            Bank bank = new Bank(context);
            long id = bank.unusedId();
            IntConsumer write = balance -> bank.newTransaction()
                    .executeWithoutResult(status -> bank.balances.change(id, () -> bank.update(id, balance)));

            assertThatThrownBy(() -> write.accept(-1)).hasStackTraceContaining("check_violation");
            bank.balances.get(id, () -> bank.select(id));
            assertThat(bank.balances.get(id, () -> 0)).isEqualTo(100);

            try (Connection blocker = DriverManager.getConnection(url)) {
                blocker.createStatement().execute("select pg_advisory_lock(1)");
                assertThatThrownBy(() -> write.accept(200)).hasStackTraceContaining("processCommit");
                assertThat(bank.balances.get(id, () -> bank.select(id))).isEqualTo(100);
            }
            await().until(() -> bank.select(id) == 200);
            assertThat(bank.balances.get(id, () -> bank.select(id))).isEqualTo(200);
        });
    }
}
