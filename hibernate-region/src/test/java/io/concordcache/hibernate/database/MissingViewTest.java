package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.database.ViewEntities.Bargain;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Offer;
import io.concordcache.hibernate.database.ViewEntities.UncachedBook;
import io.concordcache.hibernate.database.ViewEntities.Valuation;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.registry.InstanceRegistry;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.exception.SQLGrammarException;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A name that is missing at startup may become a view. */
@Tag("each-version")
class MissingViewTest extends LibraryFixture {
    private static final String BARGAIN = "create view bargain as select * from book";
    private static final String MISSING = "has not found";
    private static final Function<Session, Object> PRICE = find(Bargain.class, 1, each -> each.price);

    @Override
    Database database() {
        return null;
    }

    @AfterEach
    void dropViews() {
        sql("drop view if exists bargain", "drop view if exists offer", "drop view if exists Worth");
    }

    private static Map<String, Object> withoutQueries(OutageStore cut) {
        return Map.of("hibernate.cache.concord.store", cut, "hibernate.cache.use_query_cache", "false");
    }

    /** Otherwise the writer would learn of the view from the reader, and need no precaution. */
    private CacheStore withoutRegistry() {
        return new ForwardingStore(store) {
            @Override
            public CacheInfo cache(String name) {
                if (name.endsWith(InstanceRegistry.REGION)) {
                    throw new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "no role");
                }
                return super.cache(name);
            }
        };
    }

    @Test
    void aViewThatAnotherNodeHasFoundNeedsTheStore() {
        OutageStore cut = new OutageStore(store);
        openBoth(withoutQueries(cut), UncachedBook.class, Bargain.class);
        sql(BARGAIN);
        assertCaches(PRICE, 1);

        cut.startOutage();

        assertThatThrownBy(() -> write(session -> session.remove(session.find(UncachedBook.class, 1L))))
                .hasStackTraceContaining("did not acknowledge");
    }

    @Test
    void aNodeThatMayNotUseTheRegistryWarnsAndHasHits() {
        sql(BARGAIN);
        open(Map.of("hibernate.cache.concord.store", withoutRegistry()), UncachedBook.class, Bargain.class);

        assertCaches(PRICE, 1);
        assertThat(logged(InstanceRegistry.REGION)).hasSize(1);
    }

    enum Writer {
        STATEFUL,
        STATELESS,
        HQL
    }

    @ParameterizedTest
    @EnumSource
    void aPrecautionDoesNotFailACommitAndFollowsTheOutage(Writer kind) {
        OutageStore cut = new OutageStore(withoutRegistry());
        openBoth(withoutQueries(cut), UncachedBook.class, Bargain.class);
        sql(BARGAIN);
        assertCaches(PRICE, 1);
        UncachedBook book = new UncachedBook();
        book.id = 1;

        cut.startOutage();
        switch (kind) {
            case STATEFUL -> write(session -> session.merge(book));
            case STATELESS -> writer.inStatelessTransaction(session -> session.update(book));
            case HQL ->
                write(session ->
                        session.createMutationQuery("update book set price = 4").executeUpdate());
        }
        cut.endOutage();

        await().until(() -> reader.<Object>fromTransaction(PRICE::apply).equals(4));
    }

    @Test
    void aPrecautionDoesNotFailACommitOnANodeThatStartsDuringAnOutage() {
        OutageStore cut = new OutageStore(store);
        cut.startOutage();
        open(withoutQueries(cut), UncachedBook.class, Bargain.class);

        write(session -> session.persist(new UncachedBook()));

        assertThat(reader.<Object>fromTransaction(query("select count(*) from book")::apply))
                .isEqualTo(3L);
    }

    @Test
    void aPrecautionDoesNotFailACommitBeforeTheOutageIsKnown() {
        OutageStore cut = new OutageStore(store);
        open(withoutQueries(cut), UncachedBook.class, Bargain.class);
        cut.beforeExecute(command -> {
            throw new StoreUnavailableException("no answer");
        });

        write(session -> session.persist(new UncachedBook()));

        assertThat(reader.<Object>fromTransaction(query("select count(*) from book")::apply))
                .isEqualTo(3L);
    }

    @Test
    void aChangeOfCachedDataAfterAPrecautionStillNeedsTheStore() {
        OutageStore cut = new OutageStore(store);
        open(withoutQueries(cut), UncachedBook.class, Bargain.class, Visitor.class);
        Visitor visitor = new Visitor();
        visitor.id = 1;
        visitor.visits = 1;
        cut.startOutage();

        assertThatThrownBy(() -> write(session -> {
                    session.persist(new UncachedBook());
                    session.merge(visitor);
                }))
                .hasStackTraceContaining("must be rolled back");
        assertThatThrownBy(() -> writer.inStatelessTransaction(session -> {
                    Stateless.insert(session, new UncachedBook());
                    session.update(visitor);
                }))
                .hasStackTraceContaining("must be rolled back");
    }

    @Test
    void theFirstWriteThatClearsForAMissingTableWarns() {
        open(Map.of(), Book.class, Bargain.class);
        assertThat(logged(MISSING)).isEmpty();

        write(session -> session.persist(new Book()));
        write(session -> session.find(Book.class, 1L).price++);

        assertThat(logged(MISSING)).singleElement().asString().contains("bargain", "remove");
    }

    @Test
    void aSchemaThatIsCreatedAfterStartupGetsNoWarning() {
        String empty = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        open(Map.of("hibernate.connection.url", empty), Book.class, Bargain.class);
        DatabaseServer.execute(
                empty, "create table book (id bigint primary key, title varchar(9), price int, shelf bigint)", BARGAIN);

        write(session -> session.persist(new Book()));

        assertThat(logged(MISSING)).isEmpty();
    }

    @Test
    void loadsThatOverlapDoNotDismissAMissingView() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        StatementInspector overlap = sql -> {
            if (sql.contains("Worth") && isFirst.getAndSet(false)) {
                assertValuationFails();
            }
            return sql;
        };
        open(Map.of("hibernate.session_factory.statement_inspector", overlap), Book.class, Valuation.class);
        assertValuationFails();
        sql(ViewContract.WORTH);
        assertThat(reader.<Object>fromTransaction(ViewContract.VALUATION::apply))
                .isEqualTo(3L);

        write(session -> session.persist(new Book()));

        assertThat(reader.<Object>fromTransaction(ViewContract.VALUATION::apply))
                .isEqualTo(7L);
    }

    private void assertValuationFails() {
        assertThatThrownBy(() -> reader.fromTransaction(ViewContract.VALUATION::apply))
                .isInstanceOf(SQLGrammarException.class);
    }

    @Test
    void aStatementThatOnlyDeclaresAMissingViewDoesNotDismissIt() {
        openBoth(Map.of(), Book.class, Bargain.class);
        write(session -> session.createNativeQuery("update book set price = 1 where id = 1", Object.class)
                .addSynchronizedQuerySpace("book")
                .addSynchronizedQuerySpace("bargain")
                .executeUpdate());
        sql(BARGAIN);
        assertCaches(PRICE, 1);

        write(session -> session.find(Book.class, 1L).price = 5);

        assertCaches(PRICE, 5);
    }

    @Test
    void aNodeThatHasWrittenClearsTheReadersOfAViewThatItFinds() {
        Function<Session, Object> amount = find(Offer.class, 1, each -> each.amount);
        Function<Session, Object> total = query("select sum(amount) from offer");
        openBoth(Map.of(), Book.class, Offer.class);
        sql("create view offer as select id, price as amount from book");
        assertCaches(amount, 1);
        assertCaches(total, 3);
        write(session -> session.find(Book.class, 1L).price = 5);

        writer.inTransaction(session -> session.find(Offer.class, 2L));

        assertCaches(amount, 5);
        assertCaches(total, 7);
    }
}
