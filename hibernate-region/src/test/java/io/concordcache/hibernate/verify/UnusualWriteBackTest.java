package io.concordcache.hibernate.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.EnhancingClassLoader;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.DiscriminatorColumn;
import jakarta.persistence.DiscriminatorValue;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SharedSessionContract;
import org.hibernate.annotations.Any;
import org.hibernate.annotations.AnyDiscriminatorValue;
import org.hibernate.annotations.AnyKeyJavaClass;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.Mutability;
import org.hibernate.annotations.SQLSelect;
import org.hibernate.graph.GraphSemantic;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.java.Immutability;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stale hit of an unusual mapping is either compared before it is written back, or served only to a read-only session. */
@Tag("slow")
class UnusualWriteBackTest extends WriteBackFixture {
    @Entity(name = "Town")
    @Cacheable
    static class Town {
        @Id
        long id;

        @Column(unique = true)
        String code;

        @ElementCollection
        List<String> streets = new ArrayList<>();
    }

    /** Has no {@code equals}. */
    public static class Grade implements Serializable {
        private static final long serialVersionUID = 1;

        public int points;
    }

    @Entity(name = "Hotel")
    @Cacheable
    static class Hotel {
        @Id
        long id;

        int edits;

        @ManyToOne
        @JoinColumn(name = "town", referencedColumnName = "code")
        Town town;

        @JdbcTypeCode(SqlTypes.JSON)
        Grade grade;
    }

    @Entity(name = "Review")
    @Cacheable
    static class Review {
        @Id
        long id;

        int edits;

        @Any(fetch = FetchType.LAZY)
        @AnyKeyJavaClass(Long.class)
        @AnyDiscriminatorValue(discriminator = "T", entity = Town.class)
        @Column(name = "kind")
        @JoinColumn(name = "subject")
        Object subject;
    }

    @Embeddable
    @DiscriminatorColumn(name = "kind")
    @DiscriminatorValue("cash")
    static class Payment {
        int amount;
    }

    @Embeddable
    @DiscriminatorValue("card")
    static class CardPayment extends Payment {
        String card;
    }

    @Entity(name = "Booking")
    @Cacheable
    static class Booking {
        @Id
        long id;

        int edits;
        Payment payment;
    }

    @Entity(name = "Guest")
    @Cacheable
    @SQLSelect(sql = "select id, edits, nights from Guest where id = ?")
    static class Guest {
        @Id
        long id;

        int edits;
        int nights;
    }

    @Entity(name = "Hall")
    static class Hall {
        @EmbeddedId
        HallId id;
    }

    @Embeddable
    record HallId(Floor floor, int door) implements Serializable {}

    @Embeddable
    record Floor(int storey) implements Serializable {}

    @Entity(name = "Concert")
    @Cacheable
    static class Concert {
        @Id
        long id;

        int edits;

        @ManyToOne(fetch = FetchType.LAZY)
        Hall hall;
    }

    /** Is cached only in query results. */
    @Entity(name = "Inn")
    static class Inn {
        @Id
        long id;

        int edits;
        int beds;
        Locale locale;

        @JdbcTypeCode(SqlTypes.JSON)
        @Mutability(Immutability.class)
        Grade grade;
    }

    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    private void openTowns(Class<?>... entities) throws Exception {
        open(Map.of(), entities);
        foreign("insert into Town (id, code) values (1, 'a'), (2, 'b')");
    }

    private static <T> T query(SharedSessionContract session, String hql, Class<T> type) {
        return session.createSelectionQuery(hql, type)
                .setCacheable(true)
                .setCacheMode(CacheMode.NORMAL)
                .getSingleResult();
    }

    private void cacheReadOnly(Function<Session, ?> read) {
        cache(session -> {
            session.setDefaultReadOnly(true);
            var _ = read.apply(session);
        });
    }

    private void assertCompared(Consumer<Session> read, Consumer<Session> edit, String sql, String attribute) {
        cache(read);
        assertThat(statements(first, edit)).as("the check and the update").isEqualTo(2);
        cache(read);
        foreign(sql);
        assertThatThrownBy(() -> first.inTransaction(edit::accept))
                .hasMessageContaining("another program has changed its row (" + attribute + ")");
        second.inTransaction(edit::accept);
    }

    private void assertHotelCompared(String sql, String attribute) throws Exception {
        openTowns(Town.class, Hotel.class);
        foreign("insert into Hotel (id, edits, town, grade) values (1, 0, 'a', json '{\"points\":1}')");
        assertCompared(
                session -> {
                    session.setDefaultReadOnly(true);
                    session.find(Hotel.class, 1L);
                },
                session -> session.find(Hotel.class, 1L).edits++,
                sql,
                attribute);
    }

    @Test
    void aReferenceToAUniqueKeyIsCompared() throws Exception {
        assertHotelCompared("update Hotel set town = 'b'", "town");
    }

    @Test
    void aValueWithoutEqualsIsCompared() throws Exception {
        assertHotelCompared("update Hotel set grade = json '{\"points\":2}'", "grade");
    }

    @Test
    void aLazyAttributeIsCompared() throws Exception {
        ClassLoader loader = new EnhancingClassLoader(Brochure.class);
        Class<?> type = loader.loadClass(Brochure.class.getName());
        openAlone(loader, type);
        foreign("insert into Brochure (id, edits, body) values (1, 0, 'old')");
        Consumer<Session> edit = session -> {
            var _ = ((IntSupplier) session.find(type, 1L)).getAsInt();
        };
        Consumer<Session> read = session -> {
            if (!session.getSessionFactory().getCache().containsEntity(type, 1L)) {
                loadWithBody(session, type);
            }
        };
        assertCompared(read, edit, "update Brochure set body = 'new'", "body");
    }

    private static <T> void loadWithBody(Session session, Class<T> type) {
        EntityGraph<T> graph = session.createEntityGraph(type);
        graph.addAttributeNodes("body");
        session.createSelectionQuery("from Brochure", type)
                .setEntityGraph(graph, GraphSemantic.LOAD)
                .list();
    }

    private <T> void assertReadAgain(Class<T> type, Consumer<T> edit, String column) {
        String table = type.getSimpleName();
        List<Function<Session, T>> reads =
                List.of(session -> session.find(type, 1L), session -> query(session, "from " + table, type));
        for (Function<Session, T> read : type == Review.class ? reads : reads.subList(0, 1)) {
            foreign("update " + table + " set " + column + " = 1");
            first.getCache().evictAllRegions();
            cacheReadOnly(read);
            foreign("update " + table + " set " + column + " = 2");
            first.inTransaction(session -> edit.accept(read.apply(session)));
            assertThat(select("select " + column + " from " + table)).isEqualTo("2");
        }
    }

    @Test
    void onlyAReadOnlySessionGetsAHitThatCannotBeCompared() throws Exception {
        openTowns(Town.class, Review.class, Booking.class, Payment.class, CardPayment.class, Guest.class);
        foreign(
                "insert into Review (id, edits, kind, subject) values (1, 0, 'T', 1)",
                "insert into Booking (id, edits, kind, amount) values (1, 0, 'cash', 1)",
                "insert into Guest (id, edits, nights) values (1, 0, 1)");
        assertReadAgain(Review.class, review -> review.edits++, "subject");
        assertReadAgain(Booking.class, booking -> booking.edits++, "amount");
        assertReadAgain(Guest.class, guest -> guest.edits++, "nights");
    }

    @Test
    void aCachedQuerySuppliesABagOnlyToAReadOnlySession() throws Exception {
        openTowns(Town.class);
        foreign("insert into Town_streets (Town_id, streets) values (1, 'high')");
        Function<Session, Town> read = session -> query(session, "from Town t join fetch t.streets", Town.class);
        cacheReadOnly(read);
        foreign("insert into Town_streets (Town_id, streets) values (1, 'low')");
        first.inTransaction(session -> read.apply(session).streets.add("new"));
        assertThat(select("select count(*) from Town_streets")).isEqualTo("3");
    }

    @Test
    void aCachedQuerySuppliesNoMutableEntityToAStatelessSession() throws Exception {
        assumeTrue(HibernateVersion.isAtLeast(7, 0), "earlier stateless sessions have no cache mode");
        openTowns(Town.class);
        String hql = "from Town where id = 1";
        cache(session -> query(session, hql, Town.class));
        foreign("update Town set code = 'c' where id = 1");
        first.inStatelessTransaction(session -> session.update(query(session, hql, Town.class)));
        assertThat(select("select code from Town where id = 1")).isEqualTo("c");
    }

    @Test
    void aReferenceToANestedIdIsNotWrittenBack() throws Exception {
        open(Map.of(), Hall.class, Concert.class);
        foreign(
                "insert into Hall (storey, door) values (1, 1), (1, 2)",
                "insert into Concert (id, edits, hall_storey, hall_door) values (1, 0, 1, 1)");
        assertReadAgain(Concert.class, concert -> concert.edits++, "hall_door");
    }

    private static Inn inn(Session session) {
        return query(session, "from Inn", Inn.class);
    }

    private void openInn() throws Exception {
        open(Map.of(), Inn.class);
        foreign("insert into Inn (id, edits, beds, locale, grade) values (1, 0, 1, 'fr', json '{\"points\":1}')");
    }

    @Test
    void theImmutableValuesOfAResultAreComparedAsTheyWereServed() throws Exception {
        openInn();
        Consumer<Session> edit = session -> {
            Inn inn = inn(session);
            inn.grade.points++;
            inn.edits++;
        };
        assertCompared(
                UnusualWriteBackTest::inn,
                edit,
                "update Inn set grade = json '{\"points\":9}', locale = 'de'",
                "grade, locale");
    }

    @Test
    void anInstanceThatIsMadeWritableIsCompared() throws Exception {
        openInn();
        Consumer<Session> edit = session -> {
            session.setDefaultReadOnly(true);
            Inn inn = inn(session);
            session.setReadOnly(inn, false);
            inn.edits++;
        };
        assertCompared(UnusualWriteBackTest::inn, edit, "update Inn set beds = 2", "beds");
    }

    private void assertOnlyTheRetryWrites(Consumer<Session> edit) {
        Consumer<Session> readOnly = session -> {
            session.setDefaultReadOnly(true);
            edit.accept(session);
        };
        assertThatThrownBy(() -> first.inTransaction(readOnly::accept))
                .hasMessageContaining("came from the cache in a read-only session");
        first.inTransaction(readOnly::accept);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHitThatCannotBeComparedIsNotWrittenOnceItIsWritable(boolean isOfQuery) throws Exception {
        openTowns(Town.class, Review.class);
        foreign("insert into Review (id, edits, kind, subject) values (1, 0, 'T', 1)");
        Function<Session, Review> read =
                session -> isOfQuery ? query(session, "from Review", Review.class) : session.find(Review.class, 1L);
        cacheReadOnly(read);
        foreign("update Review set subject = 2");

        assertOnlyTheRetryWrites(session -> {
            Review review = read.apply(session);
            session.setReadOnly(review, false);
            review.edits++;
        });

        assertThat(select("select concat(subject, edits) from Review")).isEqualTo("21");
    }

    @Test
    void aBagOfACachedQueryIsNotWrittenOnceItIsWritable() throws Exception {
        openTowns(Town.class);
        foreign("insert into Town_streets (Town_id, streets) values (1, 'high')");
        Function<Session, Town> read = session -> query(session, "from Town t join fetch t.streets", Town.class);
        cacheReadOnly(read);
        foreign("insert into Town_streets (Town_id, streets) values (1, 'low')");

        assertOnlyTheRetryWrites(session -> {
            Town town = read.apply(session);
            session.setReadOnly(town, false);
            town.streets.add("new");
        });

        assertThat(select("select count(*) from Town_streets")).isEqualTo("3");
    }
}
