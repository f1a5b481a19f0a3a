package io.concordcache.hibernate.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.Named.named;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.VerifiedHits;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.Version;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A hit that another program has outdated is not written back, and the check costs no more statements than the hits have saved. */
abstract class WriteBackContract extends WriteBackFixture {
    private static final String RAISE = "update Product set price = 12";

    @Entity(name = "Maker")
    @Cacheable
    static class Maker {
        @Id
        long id;

        @Version
        int version;

        String name;
        int rating;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> tags = new ArrayList<>();

        @ElementCollection
        @OrderColumn(name = "place")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<String> steps = new ArrayList<>();

        @ManyToMany
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Guarded> awards = new ArrayList<>();
    }

    @Entity(name = "Product")
    @Cacheable
    static class Product {
        @Id
        long id;

        String name;
        int price;

        @ManyToOne
        Maker maker;
    }

    /** Is cached only in query results. */
    @Entity(name = "Ticket")
    static class Ticket {
        @Id
        long id;

        String name;
        int price;
    }

    @Entity(name = "Guarded")
    @Cacheable
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.ALL)
    static class Guarded {
        @Id
        long id;

        int price;
    }

    private void openShop(Map<String, ?> settings) throws Exception {
        open(settings, Maker.class, Product.class, Ticket.class, Guarded.class);
        foreign(
                "insert into Maker (id, version, name, rating) values (1, 0, 'acme', 1)",
                "insert into Product (id, name, price, maker_id) values (1, 'tea', 10, 1), (2, 'rice', 10, 1), (3, 'salt', 10, null)",
                "insert into Ticket (id, name, price) values (1, 'day', 10), (2, 'week', 10)",
                "insert into Guarded (id, price) values (1, 10)");
        cache(session -> Stream.of(1L, 2L, 3L).forEach(id -> product(session, id)));
    }

    private static Product product(Session session, long id) {
        return session.find(Product.class, id);
    }

    private static <T> List<T> all(Session session, Class<T> type) {
        return session.createSelectionQuery("from " + type.getSimpleName() + " order by id", type)
                .setCacheable(true)
                .list();
    }

    private static void rename(Session session) {
        product(session, 1).name = "mate";
    }

    private static void assertRefused(SessionFactory node, Consumer<Session> transaction, String attributes) {
        assertThatThrownBy(() -> node.inTransaction(transaction::accept))
                .isInstanceOf(OptimisticLockException.class)
                .hasMessageContaining("another program has changed its row (" + attributes + ")");
    }

    static Stream<Named<Consumer<Session>>> renames() {
        return Stream.of(
                named("find", WriteBackContract::rename),
                named("proxy and merge", session -> {
                    Product detached = new Product();
                    detached.id = 1;
                    detached.name = "mate";
                    detached.price = 12;
                    session.getReference(Product.class, 1L);
                    session.merge(detached);
                }),
                named("cached query", session -> all(session, Product.class).getFirst().name = "mate"),
                named("pessimistic lock", session -> {
                    Product product = product(session, 1);
                    session.lock(product, LockModeType.PESSIMISTIC_WRITE);
                    product.name = "mate";
                }),
                named("after another flush", session -> {
                    Product product = product(session, 1);
                    product.maker.rating++;
                    session.flush();
                    product.name = "mate";
                }));
    }

    @ParameterizedTest
    @MethodSource("renames")
    void aStaleHitFailsItsTransactionAndARetryOnAnyNodeSucceeds(Consumer<Session> rename) throws Exception {
        openShop(Map.of());
        cache(session -> all(session, Product.class));
        foreign(RAISE);
        assertRefused(first, rename, "price");
        assertThat(select("select concat(name, price) from Product where id = 1"))
                .isEqualTo("tea12");
        second.inTransaction(rename::accept);
        assertThat(select("select concat(name, price) from Product where id = 1"))
                .isEqualTo("mate12");
    }

    /** The canary. */
    @Test
    void aSoleWriterRunsNoSelectAndWritesAStaleHitBack() throws Exception {
        openShop(Map.of(PREFIX + "sole-writer", "true"));
        foreign(RAISE);
        assertThat(statements(first, WriteBackContract::rename)).isEqualTo(1);
        assertThat(select("select price from Product where id = 1")).isEqualTo("10");
    }

    @Test
    void deletesUnchangedVersionsAndUncachedEntitiesAreChecked() throws Exception {
        openShop(Map.of());
        cache(session -> all(session, Ticket.class));
        foreign("update Product set maker_id = 1", "update Maker set rating = 2", "update Ticket set price = 12");
        assertRefused(first, session -> session.find(Maker.class, 1L).name = "apex", "rating");
        assertRefused(first, session -> session.remove(product(session, 3)), "maker");
        Consumer<Session> rename = session -> all(session, Ticket.class).getLast().name = "month";
        assertRefused(first, rename, "price");
        second.inTransaction(rename::accept);
        assertThat(select("select price from Ticket where name = 'month'")).isEqualTo("12");
    }

    @Test
    void aStaleBagOrListIsNotRewritten() throws Exception {
        openShop(Map.of());
        foreign(
                "insert into Guarded (id, price) values (2, 10), (3, 10)",
                "insert into Maker_tags (Maker_id, tags) values (1, 'a'), (1, 'a')",
                "insert into Maker_steps (Maker_id, place, steps) values (1, 0, 'a'), (1, 1, 'b')",
                "insert into Maker_Guarded (Maker_id, awards_id) values (1, 1)");
        assertRewriteChecked(
                "tags", maker -> maker.tags, (tags, _) -> tags.add("b"), "delete from Maker_tags where tags = 'b'");
        assertRewriteChecked(
                "steps",
                maker -> maker.steps,
                (steps, _) -> steps.addFirst("c"),
                "update Maker_steps set steps = case steps when 'a' then 'b' when 'b' then 'a' else steps end");
        assertRewriteChecked(
                "awards",
                maker -> maker.awards,
                (awards, session) -> awards.add(session.getReference(Guarded.class, 2L)),
                "insert into Maker_Guarded (Maker_id, awards_id) values (1, 3)");
        assertThat(select("select count(*) from Maker_tags")).isEqualTo("3");
        assertThat(select("select steps from Maker_steps where place = 3")).isEqualTo("a");
        assertThat(select("select sum(awards_id) from Maker_Guarded")).isEqualTo("8");
    }

    /** Edits a hit that is right, then one that is stale, and retries. */
    private <T> void assertRewriteChecked(
            String attribute,
            Function<Maker, List<T>> collection,
            BiConsumer<List<T>, Session> change,
            String foreignSql) {
        Consumer<Session> read = session -> Hibernate.initialize(collection.apply(session.find(Maker.class, 1L)));
        Consumer<Session> edit = session -> change.accept(collection.apply(session.find(Maker.class, 1L)), session);
        cache(read);
        first.inTransaction(edit::accept);
        cache(read);
        foreign(foreignSql);
        assertRefused(first, edit, attribute);
        second.inTransaction(edit::accept);
    }

    @Test
    void aStatelessSessionIsChecked() throws Exception {
        openShop(Map.of());
        Runnable read = () -> first.inStatelessTransaction(session -> Stateless.get(session, Product.class, 3L));
        assumeTrue(
                Databases.selects(first, read) == 0
                        || !org.hibernate.Version.getVersionString().startsWith("6."),
                "no stateless hits");
        foreign(RAISE);
        Runnable rename = () -> first.inStatelessTransaction(session -> {
            Product product = Stateless.get(session, Product.class, 3L);
            product.name = "mate";
            session.update(product);
        });
        assertThatThrownBy(rename::run).hasMessageContaining("another program has changed its row (price)");
        rename.run();
        assertThat(select("select concat(name, price) from Product where id = 3"))
                .isEqualTo("mate12");
    }

    @Test
    void anotherTransactionsFailureAndRetryDoNotHideAStaleHit() throws Exception {
        openShop(Map.of());
        foreign(RAISE);
        assertRefused(
                second,
                session -> {
                    Product stale = product(session, 1);
                    assertRefused(first, WriteBackContract::rename, "price");
                    first.inTransaction(WriteBackContract::rename);
                    stale.name = "chai";
                },
                "name, price");
    }

    @Test
    void expiryDoesNotHideAStaleHit() throws Exception {
        openShop(Map.of(PREFIX + Product.class.getName() + ".time-to-live", "1s"));
        assertRefused(
                first,
                session -> {
                    Product stale = product(session, 3);
                    foreign(RAISE);
                    eventually().until(() -> !first.getCache().containsEntity(Product.class, 3L));
                    stale.name = "sugar";
                },
                "price");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEvictionDoesNotHideAStaleHit(boolean hasQueryCache) throws Exception {
        openShop(Map.of("hibernate.cache.use_query_cache", hasQueryCache));
        org.hibernate.Cache cache = second.getCache();
        Consumer<Session> read = session -> {
            product(session, 1);
            session.find(Maker.class, 1L);
        };
        first.inTransaction(session -> {
            read.accept(session);
            cache.evict(Maker.class, 1L);
            second.inTransaction(other -> product(other, 1).price++);
            product(session, 1).name = "chai";
            session.find(Maker.class, 1L).rating++;
        });

        cache(read);
        assertRefused(
                first,
                session -> {
                    read.accept(session);
                    foreign(RAISE);
                    cache.evict(Product.class, 1L);
                    product(session, 1).name = "mate";
                },
                "price");
        cache(session -> session.find(Maker.class, 1L));
        assertRefused(
                first,
                session -> {
                    Maker stale = session.find(Maker.class, 1L);
                    foreign("update Maker set rating = 7");
                    cache.evictAll();
                    assertThat(second.getStatistics()
                                    .getDomainDataRegionStatistics(Maker.class.getName())
                                    .getElementCountInMemory())
                            .isZero();
                    stale.name = "apex";
                },
                "rating");
    }

    @Test
    void anEvictionDoesNotHideAStaleResult() throws Exception {
        openShop(Map.of());
        cache(session -> all(session, Ticket.class));
        assertRefused(
                first,
                session -> {
                    Ticket stale = all(session, Ticket.class).getFirst();
                    foreign("update Ticket set price = 12");
                    second.getCache().evict(Ticket.class);
                    stale.name = "month";
                },
                "price");
    }

    @Test
    void aRefreshedOrUnchangedStaleHitFailsNothing() throws Exception {
        openShop(Map.of());
        foreign(RAISE + " where id < 3");
        first.inTransaction(session -> {
            Product product = product(session, 1);
            session.refresh(product);
            product.name = "mate";
            product(session, 2);
            product(session, 3).name = "sugar";
        });
        assertThat(select("select sum(price) from Product")).isEqualTo("34");
    }

    static Stream<Named<Consumer<Session>>> ownWrites() {
        return Stream.of(
                named("HQL", session -> session.createMutationQuery(RAISE).executeUpdate()),
                named(
                        "native",
                        session -> session.createNativeMutationQuery(RAISE + " where id = 1")
                                .executeUpdate()),
                named(
                        "JDBC",
                        session -> session.doWork(connection -> {
                            try (Statement statement = connection.createStatement()) {
                                statement.executeUpdate(RAISE + " where id = 1");
                            }
                        })),
                named(
                        "another transaction",
                        session -> session.getSessionFactory().inTransaction(other -> product(other, 1).price++)),
                named("another transaction, cached again", session -> {
                    session.getSessionFactory().inTransaction(other -> product(other, 1).price++);
                    eventually()
                            .until(() -> statements(session.getSessionFactory(), other -> {
                                        product(other, 1);
                                        all(other, Product.class);
                                    })
                                    == 0);
                }));
    }

    @ParameterizedTest
    @MethodSource("ownWrites")
    void theApplicationsOwnWriteAfterAHitFailsNothing(Consumer<Session> write) throws Exception {
        openShop(Map.of());
        List<Consumer<Session>> reads = List.of(session -> product(session, 1), session -> all(session, Product.class));
        for (Consumer<Session> read : reads) {
            cache(read);
            first.inTransaction(session -> {
                read.accept(session);
                write.accept(session);
                product(session, 1).name += "!";
            });
        }
        assertThat(select("select concat(name, price) from Product where id = 1"))
                .isEqualTo("tea!!10");
    }

    @Test
    void aWritingRequestRunsNoMoreStatementsThanWithoutACache() throws Exception {
        openShop(Map.of("hibernate.jdbc.batch_size", "1"));
        Consumer<Session> joined = session -> {
            Product product = product(session, 1);
            product.price++;
            session.flush();
            product.maker.rating++;
        };
        Consumer<Session> flushedInTurn = session -> all(session, Ticket.class).forEach(each -> {
            each.price++;
            session.flush();
        });
        Consumer<Session> several = session -> Stream.of(1L, 2L, 3L).forEach(id -> product(session, id).price++);
        assertThat(cachedAndPlain(joined)).containsExactly(3L, 3L);
        assertThat(cachedAndPlain(flushedInTurn)).containsExactly(3L, 3L);
        assertThat(cachedAndPlain(several)).containsExactly(4L, 6L);
        assertThat(cachedAndPlain(session -> session.find(Guarded.class, 1L).price++))
                .containsExactly(1L, 2L);
    }

    @Test
    void aHitThatSavesNoSelectCostsNoCheck() throws Exception {
        openShop(Map.of());
        first.getCache().evictEntityData(Maker.class);
        assertThat(statements(first, WriteBackContract::rename)).isEqualTo(2);
    }

    private List<Long> cachedAndPlain(Consumer<Session> transaction) {
        cache(session -> {
            Stream.of(1L, 2L, 3L).forEach(id -> product(session, id));
            session.find(Guarded.class, 1L);
            all(session, Ticket.class);
        });
        long cached = statements(first, transaction);
        first.getCache().evictAllRegions();
        return List.of(cached, statements(first, transaction));
    }

    @Test
    void aFailedCheckClearsTheRoleAndSuspendsItOnItsNode() throws Exception {
        openShop(Map.of());
        foreign(RAISE);
        assertRefused(first, WriteBackContract::rename, "price");
        assertThat(statements(first, session -> product(session, 3))).isEqualTo(1);
        assertThat(CacheReport.of(first).toString()).contains("cleared-wrong-hit");
        assertThat(statements(first, session -> session.find(Maker.class, 1L))).isZero();
        assertThat(second.<Integer>fromTransaction(session -> product(session, 2).price))
                .isEqualTo(12);
        cache(session -> product(session, 3));
    }

    @Test
    void byDefaultReadsAloneFindAnotherProgram() throws Exception {
        openShop(Map.of());
        foreign(RAISE);
        int hits = 0;
        long deadline = System.nanoTime() + 20_000_000_000L;
        while (first.fromSession(session -> product(session, 3).price) == 10 && System.nanoTime() - deadline < 0) {
            hits++;
        }
        assertThat(hits).isGreaterThan(900);
        assertThat(VerifiedHits.of(List.of(first))).isEqualTo(new VerifiedHits(1, 1));
        assertThat(first.<Integer>fromSession(session -> product(session, 1).price))
                .isEqualTo(12);
        eventually().until(() -> second.fromSession(session -> product(session, 2).price) == 12);
    }
}
