package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.concordcache.hibernate.codec.TupleCodec;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.Marshaller;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Temporal;
import jakarta.persistence.TemporalType;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.Version;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.type.StandardBasicTypes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests values that need special encodings: temporal columns of native queries, and large collections. */
@SuppressWarnings({"deprecation", "JavaUtilDate"}) // the legacy temporal types are under test
@Tag("each-version")
class EncodingsTest {
    @Entity(name = "Meeting")
    static class Meeting {
        @Id
        long id;

        Date created = new Date(1_700_000_000_123L);

        @Temporal(TemporalType.DATE)
        Date onDay = created;

        @Temporal(TemporalType.TIME)
        Date atTime = created;

        @Temporal(TemporalType.TIMESTAMP)
        Date changed = created;

        Calendar reminder = Calendar.getInstance();

        @Temporal(TemporalType.DATE)
        Calendar deadline = Calendar.getInstance();

        List<Object> state() {
            return List.of(created, onDay, atTime, changed, reminder, deadline);
        }
    }

    private static SessionFactory factory;

    @BeforeAll
    static void open() {
        LocalStore store = new LocalStore(System::currentTimeMillis);
        factory = new Databases()
                .open(
                        Map.of(
                                "hibernate.cache.region.factory_class",
                                "concord",
                                "hibernate.cache.concord.store",
                                store),
                        Meeting.class);
        factory.inTransaction(session -> session.persist(new Meeting()));
    }

    @AfterAll
    static void close() {
        factory.close();
    }

    private static void assertCached(Function<Session, List<Object>> query) {
        factory.getCache().evictQueryRegions(); // Hibernate looks up a result by its SQL, regardless of the mapping
        List<Object> loaded = factory.fromSession(query::apply);
        long selects = Databases.selects(factory, () -> {
            List<Object> cached = factory.fromSession(query::apply);
            assertThat(cached).isEqualTo(loaded);
            assertThat(classes(cached)).isEqualTo(classes(loaded));
        });
        assertThat(selects).isZero();
    }

    private static List<String> classes(List<Object> values) {
        return values.stream().map(value -> value.getClass().getName()).toList();
    }

    @Test
    void nativeQueriesOfEntitiesWithDatesAreCached() {
        assertCached(session -> session.createNativeQuery("select * from Meeting where created > :since", Meeting.class)
                .setParameter("since", new Date(0))
                .setCacheable(true)
                .getSingleResult()
                .state());
    }

    @ParameterizedTest
    @ValueSource(strings = {"date", "timestamp", "timestamp with time zone"})
    void nativeQueriesAreCachedWhateverTheSqlTypeOfADate(String sqlType) {
        String sql = "select id, atTime, cast(created as TYPE) created, cast(onDay as TYPE) onDay,"
                + " cast(changed as TYPE) changed, cast(reminder as TYPE) reminder, cast(deadline as TYPE) deadline from Meeting";
        assertCached(session -> session.createNativeQuery(sql.replace("TYPE", sqlType), Meeting.class)
                .setCacheable(true)
                .getSingleResult()
                .state());
    }

    @Test
    void aCacheableNativeQueryMayHaveUnusedColumns() {
        for (int round = 0; round < 2; round++) {
            Object[] row = factory.fromSession(
                    session -> session.createNativeQuery("select 1 a, 2 b, 3 c from Meeting", Object[].class)
                            .addScalar("a", Integer.class)
                            .addScalar("c", Integer.class)
                            .setCacheable(true)
                            .getSingleResult());
            assertThat(row).containsExactly(1, 3);
        }
        assertCached(session -> List.of(session.createNativeQuery("select 1 a, 2 b from Meeting", Object[].class)
                .setCacheable(true)
                .getSingleResult()));
    }

    @Test
    void nativeQueriesOfDateColumnsAreCached() {
        assumeFalse(Version.getVersionString().startsWith("7.3."), "its date types cannot be looked up");
        // Hibernate 7.0 and 7.1 cannot cache a result with unused columns.
        String columns = Version.getVersionString().matches("7\\.[01]\\..*")
                ? "created, onDay, atTime, changed, reminder, deadline"
                : "*";
        assertCached(session -> List.of(session.createNativeQuery("select " + columns + " from Meeting", Object[].class)
                .addScalar("created", Date.class)
                .addScalar("onDay", StandardBasicTypes.DATE)
                .addScalar("atTime", StandardBasicTypes.TIME)
                .addScalar("changed", StandardBasicTypes.TIMESTAMP)
                .addScalar("reminder", StandardBasicTypes.CALENDAR)
                .addScalar("deadline", StandardBasicTypes.CALENDAR_DATE)
                .setCacheable(true)
                .getSingleResult()));
    }

    @Test
    void nativeQueriesOfUntypedDateColumnsAreCached() {
        assertCached(session ->
                List.of(session.createNativeQuery("select created, onDay, atTime from Meeting", Object[].class)
                        .setCacheable(true)
                        .getSingleResult()));
    }

    @Test
    void collectionsOfMoreThan65536ElementsAreReadBack() {
        Marshaller marshaller = ((ConcordRegionFactory) factory.unwrap(SessionFactoryImplementor.class)
                        .getCache()
                        .getRegionFactory())
                .values()
                .marshaller();
        Serializable[] elements = new Serializable[65_537];
        Arrays.setAll(elements, i -> (long) i);
        EncodingWriter out = new EncodingWriter(16);
        TupleCodec.write(out, marshaller, elements);
        Object read = TupleCodec.read(new EncodingReader(out.toBytes()), marshaller);
        assertThat(read).isExactlyInstanceOf(Serializable[].class).isEqualTo(elements);
    }
}
