package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToMany;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each form of trigger gives the answers of the database, whoever fires it, and the next edit keeps what it wrote. */
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
abstract class TriggerFormsContract extends LibraryFixture {
    static final String COUNT_VISIT = "update visitor set visits = visits + 1";

    static final Function<Session, Object> VISITS = find(Visitor.class, 1, visitor -> visitor.visits);
    static final Function<Session, Object> OTHER_ACCOUNT = find(Account.class, 2, account -> account.n);
    private static final Function<Session, Object> ACCOUNTS = find(Bank.class, 1, bank -> bank.accounts.size());
    private static final Function<Session, Object> BANK = find(Bank.class, 1, bank -> bank.id);
    private static final Function<Session, Object> BY_CODE =
            session -> session.bySimpleNaturalId(Account.class).load("b").id;

    final Map<String, Object> settings = new HashMap<>();

    /** Runs in reverse order. */
    final List<String> cleanup = new ArrayList<>();

    @Entity(name = "bank")
    @Cache(usage = READ_WRITE)
    static class Bank {
        @Id
        long id;

        @OneToMany
        @JoinColumn(name = "bank", insertable = false, updatable = false)
        @Cache(usage = READ_WRITE)
        Set<Account> accounts;
    }

    /** A counter stands for the timestamp, because it changes with each write. */
    @Entity(name = "account")
    @Cache(usage = READ_WRITE)
    @NaturalIdCache
    static class Account {
        @Id
        long id = 3;

        @NaturalId
        String code = "c";

        long bank = 2;
        int n;
        int stamp;
    }

    enum Writer {
        SESSION,
        STATELESS,
        JDBC
    }

    /** Adds a trigger that runs a statement after each row is written. */
    abstract void after(String event, String table, String statement);

    /** Adds the usual trigger that increments the column {@code stamp} in each account that is written. */
    abstract void stamp(String event);

    boolean showsSource() {
        return true;
    }

    void define(String undo, String... statements) {
        sql(statements);
        cleanup.add(undo);
    }

    @BeforeEach
    void createAccounts() {
        define("drop table bank", "create table bank (id bigint primary key)", "insert into bank values (1), (2)");
        define(
                "drop table account",
                "create table account (id bigint primary key, code varchar(9), bank bigint, n int, stamp int)",
                "insert into account values (1, 'a', 1, 0, 0), (2, 'b', 1, 0, 0)");
        define(
                "drop table entry",
                "create table entry (id bigint primary key, account bigint, foreign key (account) references account (id) on delete cascade)",
                "insert into entry values (1, 1)");
    }

    @AfterEach
    void dropAccounts() {
        if (reader != null) {
            reader.close();
            writer.close();
            reader = null;
        }
        sql(cleanup.reversed().toArray(String[]::new));
        cleanup.clear();
        settings.clear();
    }

    void openBank() {
        String prefix = UUID.randomUUID().toString();
        settings.put("hibernate.cache.concord.await-unlock", "true");
        reader = newFactory(prefix, settings, Bank.class, Account.class, Visitor.class);
        writer = newFactory(prefix, settings, Bank.class, Account.class, Visitor.class);
    }

    void jdbc(String sql) {
        write(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }));
    }

    private void update(Writer kind) {
        switch (kind) {
            case SESSION -> write(session -> session.find(Account.class, 1L).n++);
            case STATELESS ->
                writer.inStatelessTransaction(session -> {
                    Account account = session.get(Account.class, 1L);
                    account.n++;
                    session.update(account);
                });
            case JDBC -> jdbc("update account set n = n + 1 where id = 1");
        }
    }

    private int stored(String sql) {
        return Integer.parseInt(DatabaseServer.select(url, sql));
    }

    /** Asserts that a write counts a visit, which the next edit keeps. */
    void assertCountsVisit(Runnable write, boolean keepsOthers) {
        int before = stored("select visits from visitor");
        assertCaches(VISITS, before);
        assertCaches(query("select visits from visitor"), before);
        assertCaches(BANK, 1);

        write.run();

        if (keepsOthers) {
            assertHit(BANK, 1);
        }
        assertCaches(query("select visits from visitor"), before + 1);
        assertCaches(VISITS, before + 1);
        write(session -> session.find(Visitor.class, 1L).visits += 10);
        assertThat(stored("select visits from visitor")).isEqualTo(before + 11);
    }

    void assertUpdatesCountVisits(boolean keepsOthers) {
        openBank();
        for (Writer each : Writer.values()) {
            assertCountsVisit(() -> update(each), keepsOthers);
        }
    }

    /** Asserts that the readers of an account get what a trigger has stored in it. Without MVCC, any stateless update clears the collections. */
    void assertUpdatesChangeOwnRow(boolean keepsOthers) {
        openBank();
        for (Writer each : Writer.values()) {
            assertChangesOwnRow(1, () -> update(each), keepsOthers && (each != Writer.STATELESS || database() != null));
        }
    }

    private void assertChangesOwnRow(long id, Runnable write, boolean keepsOthers) {
        Function<Session, Object> stamp = find(Account.class, id, account -> account.stamp);
        int before = stored("select coalesce(max(stamp), 0) from account where id = " + id);
        Map<Function<Session, Object>, Object> others = Map.of(OTHER_ACCOUNT, 0, ACCOUNTS, 2, BY_CODE, 2, VISITS, 0);
        others.forEach(this::assertCaches);
        reader.fromTransaction(stamp::apply);

        write.run();

        int after = stored("select stamp from account where id = " + id);
        assertThat(after).isNotEqualTo(before);
        long selects = Databases.selects(
                reader, () -> assertThat(reader.fromTransaction(stamp::apply)).isEqualTo(after));
        assertThat(selects).isOne();
        assertCaches(stamp, after);
        if (keepsOthers) {
            others.forEach(this::assertHit);
        }
    }

    @Test
    void aChainOfTriggersIsFollowed() {
        after("update", "account", "update entry set account = account");
        after("update", "entry", COUNT_VISIT);

        assertUpdatesCountVisits(showsSource());
    }

    @Test
    void theWritingTransactionSeesWhatItsTriggerWrote() {
        after("update", "account", COUNT_VISIT);
        openBank();
        assertCaches(VISITS, 0);

        write(session -> {
            session.find(Account.class, 1L).n++;
            session.flush();
            session.find(Visitor.class, 1L).visits += 10;
        });

        assertCaches(VISITS, 11);
    }

    @Test
    void aTimestampCostsItsRowOneMiss() {
        stamp("update");

        assertUpdatesChangeOwnRow(showsSource());
    }

    @Test
    void soDoesTheTimestampOfAnInsert() {
        stamp("insert");
        openBank();

        assertChangesOwnRow(3, () -> write(session -> session.persist(new Account())), showsSource());
        assertChangesOwnRow(
                4,
                () -> jdbc("insert into account (id, code, bank, n, stamp) values (4, 'd', 2, 0, 0)"),
                showsSource());
    }

    /** Asserts that a trigger's move of a new account to bank 1 reaches the collection. */
    void assertInsertMovesTheAccount() {
        openBank();
        assertCaches(ACCOUNTS, 2);

        write(session -> session.persist(new Account()));

        assertCaches(ACCOUNTS, 3);
    }

    /** Asserts that a trigger's move of account 1 to bank 2 reaches the collection. */
    void assertUpdatesMoveTheAccount() {
        openBank();
        for (Writer each : Writer.values()) {
            jdbc("delete from account where id = 1");
            jdbc("insert into account values (1, 'a', 1, 0, 0)");
            assertCaches(ACCOUNTS, 2);
            assertCaches(find(Bank.class, 2, bank -> bank.accounts.size()), 0);

            update(each);

            assertCaches(ACCOUNTS, 1);
            assertCaches(find(Bank.class, 2, bank -> bank.accounts.size()), 1);
        }
    }
}
