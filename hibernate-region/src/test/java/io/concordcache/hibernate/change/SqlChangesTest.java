package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.Jta;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.hibernate.config.RegionSettings;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a change by plain SQL invalidates, and what it leaves cached. */
@Tag("system")
class SqlChangesTest extends ChangeFixture {
    @Test
    void eachKindOfStatementInvalidatesItsReadersOnly() {
        startShop(Map.of());
        productsOf(1).caches("[tea]");
        productsOf(2).caches("[rice]");
        productsOf(3).caches("[saw]");
        byCode("a").caches("tea");
        byCode("c").caches("saw");
        names().caches("[tea, rice, saw]");

        change("update Product set name = name");
        names().stillHits("[tea, rice, saw]");

        change("update Product set name = 'mate' where id = 1");
        product(1).caches("mate");
        names().caches("[mate, rice, saw]");
        productsOf(1).stillHits("[mate]");

        change("update Product set category_id = 2 where id = 1");
        productsOf(1).caches("[]");
        productsOf(2).caches("[mate, rice]");

        change("insert into Product (id, code, name, category_id) values (4, 'd', 'milk', 1)");
        productsOf(1).caches("[milk]");
        byCode("c").stillHits("saw");

        change("update Product set code = 'x' where id = 1; update Product set code = 'a' where id = 4");
        byCode("a").caches("milk");

        change("update Product set id = 5 where id = 4");
        byCode("a").caches("milk");
        productsOf(1).caches("[milk]");
        assertThat(product(4).get()).isEqualTo("null");

        change("delete from Category where id = 2");
        assertThat(product(2).get()).isEqualTo("null");
        names().caches("[saw, milk]");
        productsOf(3).stillHits("[saw]");

        change("truncate Product");
        assertThat(List.of(product(3).get(), byCode("a").get())).containsOnly("null");
        productsOf(3).caches("[]");
        names().caches("[]");
    }

    /** The scripts of 0.6.0 (commit 8cfa072e) and 0.7.0 (commit eaa78c9f) are identical to that of 0.5.0. */
    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0"})
    void theTriggersAndTablesOfOlderReleasesNeedNoMigration(String release) throws IOException {
        open(Map.of(WATCHED, "none"), Shop.CATALOG).close();
        try (InputStream script = getClass().getResourceAsStream("/golden/sql-changes-" + release + ".sql")) {
            sql(new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
        startShop(Map.of(SCHEMA_ACTION, "validate"));
        productsOf(1).caches("[tea]");
        productsOf(2).caches("[rice]");
        productsOf(3).caches("[saw]");

        change("update Product set name = 'mate', category_id = 2 where id = 1");

        productsOf(1).caches("[]");
        productsOf(2).caches("[mate, rice]");
        productsOf(3).stillHits("[saw]");
    }

    @Test
    void keysOfAllTypesAndQuotedNamesInASchema() {
        sql("create schema \"My 'Shop\"");
        app = open(
                Map.of("hibernate.default_schema", "`My 'Shop`", SCHEMA_ACTION, "create-only"),
                Shop.Token.class,
                Shop.Bin.class,
                Shop.Holiday.class,
                Shop.Country.class,
                Shop.Article.class);
        String tokens = "\"User's %s; $body$ ü\"";
        UUID first = UUID.randomUUID();
        UUID second = UUID.randomUUID();
        String path = "set search_path = \"My 'Shop\";";
        change(path + """
            insert into %s ("Order 'Id", name) values ('%s', 'old'), ('%s', 'kept');
            insert into Bin (zone, aisle, name) values ('7', 1, 'old'), ('1', 7, 'kept');
            insert into Product (code, name) values ('NULL, "ü"', 'old'), ('', 'kept');
            insert into Holiday (id, name) values ('1970-01-01', 'old');
            insert into Country (id, name) values ('de', 'old')""".formatted(tokens, first, second));
        List<Read> changed = List.of(
                find(Shop.Token.class, first),
                find(Shop.Bin.class, new Shop.Place("7", 1)),
                find(Shop.Article.class, "NULL, \"ü\""),
                find(Shop.Holiday.class, LocalDate.EPOCH),
                find(Shop.Country.class, "de   "));
        List<Read> kept = List.of(
                find(Shop.Token.class, second),
                find(Shop.Bin.class, new Shop.Place("1", 7)),
                find(Shop.Article.class, ""));
        changed.forEach(each -> each.caches("old"));
        kept.forEach(each -> each.caches("kept"));

        Stream.of(tokens, "Bin", "Product", "Holiday", "Country")
                .forEach(table -> change(path + "update " + table + " set name = 'new' where name = 'old'"));

        changed.forEach(each -> each.caches("new"));
        kept.forEach(each -> each.stillHits("kept"));
        assertThat(find(Shop.Country.class, "de").get()).isEqualTo("new");
    }

    @Test
    void keysHaveTheTenantOfTheirRow() {
        app = open(Map.of(), Shop.Note.class);
        // Hibernate 8 adds row-level security, which applies to the table's owner too.
        changeAsSuperuser("insert into Note (id, tenant, name) values (1, 'north', 'moved'), (2, 'north', 'kept')");
        find(Shop.Note.class, 1L).as("north").caches("moved");
        find(Shop.Note.class, 2L).as("north").caches("kept");

        changeAsSuperuser("update Note set tenant = 'south' where id = 1");

        assertThat(find(Shop.Note.class, 1L).as("north").get()).isEqualTo("null");
        find(Shop.Note.class, 2L).as("north").stillHits("kept");
    }

    @Test
    void aTransactionThatCommitsLateIsNotSkipped() throws SQLException {
        startShop(Map.of());
        try (Connection slow = DriverManager.getConnection(url)) {
            slow.setAutoCommit(false);
            slow.setSavepoint();
            execute(slow, "update Product set name = 'late' where id = 1");
            change("update Product set name = 'early' where id = 2");
            product(1).caches("tea");
            slow.commit();
        }
        SqlChanges.of(app).awaitVisible();
        product(1).caches("late");
    }

    @Test
    void aLoadFromBeforeTheChangeIsNotCached() {
        startShop(Map.of("hibernate.connection.isolation", "REPEATABLE_READ"));
        app.inTransaction(session -> {
            session.find(Shop.Category.class, 3L);
            change("update Product set name = 'mate' where id = 1");
            assertThat(session.find(Shop.Product.class, 1L)).hasToString("tea");
        });
        product(1).caches("mate");
    }

    @Test
    void uncommittedSqlInASessionsTransactionIsNotCached() {
        startShop(Map.of());
        try (Session session = app.openSession()) {
            session.beginTransaction();
            session.doWork(connection -> execute(connection, "update Product set name = 'dirty' where id = 1"));
            assertThat(productsOf(1).work().apply(session)).hasToString("[dirty]");
            assertThat(names().work().apply(session)).hasToString("[dirty, rice, saw]");
            product(1).bypassesTheCache("tea");
            session.getTransaction().rollback();
        }
        names().caches("[tea, rice, saw]");
        product(1).caches("tea");
        app.inTransaction(session -> session.find(Shop.Product.class, 2L));
        product(2).stillHits("rice");
    }

    @Test
    void aWriteThroughHibernateIsVisibleAtOnceAsTheDatabaseStoredIt() {
        startShop(Map.of());
        sql(
                "create function shout() returns trigger language plpgsql as 'begin new.name = upper(new.name); return new; end';"
                        + "create trigger shout before update on Category for each row execute function shout()");
        find(Shop.Category.class, 1L).caches("drinks");
        app.inTransaction(session -> session.find(Shop.Category.class, 1L).name = "teas");
        find(Shop.Category.class, 1L).caches("TEAS");
    }

    @Test
    void applicationsWithOtherStoresAndMappingsAllSeeAChange() {
        startShop(Map.of(BOUND, "1s"));
        Read ofSingleNode = product(1)
                .in(open(
                        Map.of(BOUND, "1s", "hibernate.cache.concord.uri", "concord:local?cluster.name=sql"),
                        Shop.CATALOG));
        Read ofArticle = find(Shop.Article.class, "a").in(open(Map.of(BOUND, "1s"), Shop.Article.class));
        List<Read> all = List.of(product(1), ofSingleNode, ofArticle);
        all.forEach(each -> each.caches("tea"));

        change("update Product set name = 'mate' where id = 1");
        all.forEach(each -> each.caches("mate"));

        PostgresqlServer.execute(
                server.adminUrl(url), "create user job role app; grant select, update on Product to job");
        sql("set role job; update Product set name = 'milk' where id = 1");
        sql("set role job; select concord_await_changes()");
        all.forEach(each -> each.caches("milk"));
        assertThatThrownBy(() -> sql("delete from Product; select concord_await_changes()"))
                .hasMessageContaining("commit first");
    }

    @Test
    void onlyChosenEntitiesAndDeclaredTablesAreWatched() throws SQLException {
        sql("create table rate as select 1 as percent");
        startShop(Map.of(WATCHED, "Product", WATCHED + "-tables", "rate"));
        Function<String, Read> rate =
                space -> read(session -> session.createNativeQuery("select percent from " + space, Integer.class)
                        .addSynchronizedQuerySpace(space)
                        .setCacheable(true)
                        .list());
        rate.apply("rate").caches("[1]");

        change("update rate set percent = 2");

        rate.apply("rate").caches("[2]");
        rate.apply("public.RATE").bypassesTheCache("[2]");
        product(1).as("undeclared tenant").bypassesTheCache("tea");
        assertThat(count("pg_trigger where tgname = 'concord_row'")).isEqualTo(2);
    }

    @Test
    void viewsAndPartitionsFollowTheirRows() {
        sql("""
            create table Product (id bigint, name text) partition by list (id);
            create table one partition of Product for values in (1);
            create table two partition of Product for values in (2);
            create view Offer as select * from Product;
            insert into Product values (1, 'tea'), (2, 'rice')""");
        app = open(Map.of(SCHEMA_ACTION, "none"), Shop.Offer.class);
        change(SqlChanges.of(app).installScript());
        Read tea = find(Shop.Offer.class, 1L);
        Read rice = find(Shop.Offer.class, 2L);
        tea.caches("tea");

        change("update one set name = 'mate'");
        tea.caches("mate");
        change("truncate one");
        assertThat(tea.get()).isEqualTo("null");
        rice.caches("rice");
        change("alter table Product detach partition two");
        assertThat(rice.get()).isEqualTo("null");
    }

    @Test
    void indirectReadersFollowTheirSources() {
        app = open(
                Map.of(SCHEMA_ACTION, "create-only"),
                Shop.Category.class,
                Shop.Product.class,
                Shop.Stock.class,
                Shop.Listing.class,
                Shop.Label.class);
        change("insert into Product (id, code, name) values (1, 'a', 'tea'); insert into Label values (1)");
        Read stock = read(session -> session.createSelectionQuery("select name from Stock", String.class)
                .setCacheable(true)
                .getSingleResult());
        Read label = read(session -> session.find(Shop.Label.class, 1L).last);
        stock.caches("tea");
        label.caches("tea");

        change("update Product set name = 'mate'");
        stock.caches("mate");
        label.caches("mate");

        app.inTransaction(session -> session.find(Shop.Product.class, 1L).name = "milk");
        stock.caches("milk");
        label.caches("milk");
        SqlChanges.of(app).awaitVisible();
        label.caches("milk");

        change("create or replace view Listing as select id, code as name from Product");
        label.caches("a");
    }

    @Test
    void referencesToUniqueColumnsAndTheTablesOfSubclassesAreWatched() {
        sql("create table rating as select 1 as stars");
        app = open(Map.of(), Shop.Category.class, Shop.Product.class, Shop.Review.class, Shop.RatedReview.class);
        change(
                "insert into Product (id, code, name) values (1, 'a', 'tea'); insert into Review (dtype, id, code) values ('RatedReview', 1, 'a')");
        Read review = read(session -> {
            Shop.RatedReview found = session.find(Shop.RatedReview.class, 1L);
            return found.product.id + " " + found.stars;
        });
        review.caches("1 1");
        change("update rating set stars = 5");
        review.caches("1 5");
        change("update Product set id = 2");
        review.caches("2 5");
    }

    @Test
    void aCommitThatTheDatabaseTurnsIntoARollbackCachesNothing() {
        startShop(Map.of());
        app.inTransaction(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("update Product set name = 'dirty'");
                assertThat(session.find(Shop.Product.class, 1L)).hasToString("dirty");
                assertThatThrownBy(() -> statement.execute("select 1 / 0")).isInstanceOf(SQLException.class);
            }
        }));
        product(1).caches("tea");
    }

    @Test
    void onlyACommittedJtaTransactionCachesItsLoads() throws Exception {
        TransactionManager transactions = Jta.manager();
        startShop(Map.of(
                "hibernate.transaction.coordinator_class",
                "jta",
                "hibernate.transaction.jta.platform",
                "JBossTS",
                "hibernate.connection.provider_class",
                new Jta.Connections(url)));
        for (boolean joins : List.of(true, false)) {
            transactions.begin();
            try (Session session = app.withOptions().autoJoinTransactions(joins).openSession()) {
                session.doWork(connection -> execute(connection, "update Product set name = 'dirty'"));
                assertThat(session.find(Shop.Product.class, 1L)).hasToString("dirty");
            } finally {
                transactions.rollback();
            }
        }
        product(1).caches("tea");

        try (Session session = app.openSession()) {
            transactions.begin();
            session.find(Shop.Product.class, 2L);
            transactions.commit();
        }
        product(2).stillHits("rice");
    }

    @Test
    void aSynchronizationMayLoad() {
        startShop(Map.of());
        app.inTransaction(session -> Stream.of(1L, 2L)
                .forEach(id -> session.getTransaction().registerSynchronization(new Synchronization() {
                    @Override
                    public void beforeCompletion() {
                        assertThat(session.find(Shop.Product.class, id)).isNotNull();
                    }

                    @Override
                    public void afterCompletion(int status) {}
                })));
        product(1).caches("tea");
    }

    @Test
    void pollsDoNotAbortSerializableTransactions() {
        startShop(Map.of("hibernate.connection.isolation", "SERIALIZABLE"));
        app.inTransaction(session -> {
            session.find(Shop.Category.class, 2L);
            app.inTransaction(other -> other.find(Shop.Category.class, 2L).name = "meals");
            SqlChanges.of(app).awaitVisible();
            session.find(Shop.Product.class, 1L).name = "mate";
        });
        product(1).caches("mate");
    }

    @Test
    void wrongSettingsFailStartup() {
        assertThatThrownBy(() -> open(Map.of("hibernate.connection.url", "jdbc:h2:mem:refused"), Shop.CATALOG))
                .hasStackTraceContaining("only PostgreSQL, but the database is H2");
        assertThatThrownBy(() -> open(Map.of(WATCHED, "Prodcut"), Shop.CATALOG))
                .hasStackTraceContaining("'Prodcut'")
                .hasStackTraceContaining("[Category, Product]");
        assertThatThrownBy(() -> RegionSettings.of(Map.of(BOUND, "2s"))).hasMessageContaining(WATCHED);
        assertThatThrownBy(() -> SqlChanges.of(open(Map.of(WATCHED, "none"), Shop.CATALOG)))
                .hasMessageContaining(WATCHED);
    }
}
