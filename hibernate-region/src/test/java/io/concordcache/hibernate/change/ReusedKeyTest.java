package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.Stateless;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Hibernate inserts a row with a key that plain SQL has freed, before any poll has seen that. */
@Tag("system")
class ReusedKeyTest extends ChangeFixture {
    /** Without a query cache, whose locks would also make an insert fail in an outage. */
    private static final Map<String, String> SETTINGS = Map.of(
            "hibernate.connection.autocommit",
            "true",
            "hibernate.allow_update_outside_transaction",
            "true",
            "hibernate.cache.use_query_cache",
            "false");

    enum Writer {
        SESSION,
        SESSION_IGNORING_THE_CACHE,
        SESSION_WITHOUT_TRANSACTION,
        STATELESS_SESSION,
        STATELESS_SESSION_WITHOUT_TRANSACTION
    }

    @ParameterizedTest
    @EnumSource
    void theInsertIsVisibleAtOnce(Writer writer) {
        app = open(
                SETTINGS,
                Shop.Category.class,
                Shop.Product.class,
                Shop.Coupon.class,
                Shop.Ticket.class,
                Shop.Receipt.class);
        change("insert into Coupon (id, version, name) values (1, 0, 'old'), (2, 0, 'kept');"
                + "insert into Product (id, code, name) values (1, 'a', 'old');"
                + "insert into Receipt (id, name) values (1, 'old');"
                + "insert into Ticket (name) values ('old')");
        List<Read> reused = List.of(
                find(Shop.Coupon.class, 1L), byCode("a"), find(Shop.Ticket.class, 1L), find(Shop.Receipt.class, 1L));
        reused.forEach(read -> read.caches("old"));
        find(Shop.Coupon.class, 2L).caches("kept");
        Shop.Coupon coupon = new Shop.Coupon();
        coupon.id = 1;
        Shop.Product product = new Shop.Product();
        product.id = 2;
        product.code = "a";

        sql("delete from Coupon where id = 1; delete from Product; truncate Ticket, Receipt restart identity");
        for (Shop.Named entity : List.of(coupon, product, new Shop.Ticket(), new Shop.Receipt())) {
            entity.name = "new";
            insert(writer, entity);
        }

        assertThat(reused).map(Read::get).containsOnly("new");
        find(Shop.Coupon.class, 2L).stillHits("kept");
        reused.forEach(read -> read.caches("new"));
    }

    @ParameterizedTest
    @EnumSource
    void anInsertThatCannotLockIsNotCommitted(Writer writer) throws SQLException {
        app = open(SETTINGS, Shop.Coupon.class);
        store.close();

        assertThatThrownBy(() -> insert(writer, new Shop.Coupon())).hasStackTraceContaining("on-unavailable");

        assertThat(count("Coupon")).isZero();
    }

    @Test
    void aNaturalIdDoesNotLeadToTheRowThatHasTakenItsId() {
        startShop(SETTINGS);
        byCode("a").caches("tea");
        byCode("b").caches("rice");
        Shop.Product product = new Shop.Product();
        product.id = 1;
        product.code = "z";
        product.name = "new";

        sql("delete from Product where id = 1");
        insert(Writer.SESSION, product);

        assertThat(byCode("a").get()).isEqualTo("null");
        product(1).caches("new");
        assertThat(byCode("a").get()).isEqualTo("null");
        app.inSession(session -> {
            session.find(Shop.Product.class, 1L);
            assertThat(byCode("a").work().apply(session)).isNull();
        });
        byCode("b").stillHits("rice");
    }

    @Test
    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    void norDoesACompoundNaturalId() {
        app = open(SETTINGS, Shop.Category.class, Shop.Product.class, Shop.Shelf.class);
        change(
                "insert into Category (id) values (1), (2); insert into Shelf (id, category_id, zone, aisle, height, name) values (1, 1, 'n', 2, 3, 'old')");
        Read shelf = readInTransaction(session -> session.byNaturalId(Shop.Shelf.class)
                .using("category", session.getReference(Shop.Category.class, 1L))
                .using("place", new Shop.Place("n", 2))
                .using("height", 3)
                .load());
        shelf.caches("old");

        sql("update Shelf set category_id = 2, name = 'new'");
        app.getCache().evictEntityData(Shop.Shelf.class, 1L);
        readInTransaction(session -> session.find(Shop.Shelf.class, 1L)).caches("new");

        assertThat(shelf.get()).isEqualTo("null");
    }

    /** Hibernate 7.1 initializes a proxy in a natural id for a log message. Outside a transaction that fails, even without a cache. */
    private Read readInTransaction(Function<Session, Object> work) {
        return read(session -> {
            session.beginTransaction();
            Object result = work.apply(session);
            session.getTransaction().commit();
            return result;
        });
    }

    private void insert(Writer writer, Object entity) {
        switch (writer) {
            case SESSION -> app.inTransaction(session -> session.persist(entity));
            case SESSION_IGNORING_THE_CACHE ->
                app.inTransaction(session -> {
                    session.setCacheMode(CacheMode.IGNORE);
                    session.persist(entity);
                });
            case SESSION_WITHOUT_TRANSACTION ->
                app.inSession(session -> {
                    session.persist(entity);
                    session.flush();
                });
            case STATELESS_SESSION -> app.inStatelessTransaction(session -> Stateless.insert(session, entity));
            case STATELESS_SESSION_WITHOUT_TRANSACTION ->
                app.inStatelessSession(session -> Stateless.insert(session, entity));
        }
    }
}
