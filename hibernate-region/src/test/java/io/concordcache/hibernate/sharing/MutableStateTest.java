package io.concordcache.hibernate.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.sharing.MutableEntities.Bill;
import io.concordcache.hibernate.sharing.MutableEntities.Day;
import io.concordcache.hibernate.sharing.MutableEntities.Document;
import io.concordcache.hibernate.sharing.MutableEntities.Gate;
import io.concordcache.hibernate.sharing.MutableEntities.Memo;
import io.concordcache.hibernate.sharing.MutableEntities.Seat;
import io.concordcache.hibernate.sharing.MutableEntities.SeatId;
import jakarta.persistence.EntityGraph;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.query.SelectionQuery;
import org.hibernate.query.TupleTransformer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No edit of an object that a session has given to the cache, or got from it, reaches another session. */
@Tag("each-version")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternatives
@Tag("slow")
class MutableStateTest {
    /** Each returns its result, with the mutable argument if it has one. */
    enum Read {
        FIND(session -> session.find(Document.class, 0L)),
        FIND_WITH_A_GRAPH(session -> {
            EntityGraph<Document> graph = session.createEntityGraph(Document.class);
            graph.addAttributeNodes("payments");
            return session.find(Document.class, 0L, Map.of("jakarta.persistence.loadgraph", graph));
        }),
        FIND_BY_COMPOSITE_ID(session -> with(SeatId.of(1), id -> session.find(Seat.class, id))),
        FIND_BY_DATE(session -> with(MutableEntities.date(), id -> session.find(Day.class, id))),
        FIND_WITH_A_CALLBACK(session -> session.find(Memo.class, 0L)),
        FIND_WITH_A_SHALLOW_PLAN(session -> session.find(Bill.class, 0L)),
        FIND_WITHOUT_A_TEMPLATE(session -> session.find(Gate.class, 0L)),
        QUERY_WITHOUT_A_TEMPLATE(session -> query(session, "from Gate").list()),
        NATURAL_ID(session -> session.bySimpleNaturalId(Seat.class).load("seat 1")),
        MUTABLE_NATURAL_ID(session -> with(
                new byte[] {1},
                code -> session.byNaturalId(Day.class).using("code", code).load())),
        QUERY(session -> query(session, "from Document").list()),
        QUERY_WITH_A_FETCH(
                session -> query(session, "from Document d join fetch d.scans").list()),
        QUERY_WITH_A_CALLBACK(session -> query(session, "from Memo").list()),
        QUERY_WITH_A_PARAMETER(session -> with(
                MutableEntities.date(),
                id -> query(session, "from Day where id = :id")
                        .setParameter("id", id)
                        .list())),
        COLUMNS(session -> query(session, "select properties, tags, digest, term, price, picture from Document")
                .list()),
        ONE_COLUMN(session -> query(session, "select properties from Document").list()),
        ONE_ARRAY_COLUMN(session -> query(session, "select tags from Document").list()),
        IMMUTABLE_COLUMNS(
                session -> query(session, "select id, title from Document").list()),
        NATIVE_COLUMNS(session -> nativeQuery(session).list()),
        TRANSFORMER(session -> transform(nativeQuery(session), (row, aliases) -> ((byte[]) row[0])[0]++));

        private final Function<Session, Object> call;

        Read(Function<Session, Object> call) {
            this.call = call;
        }

        private static Object with(Object argument, UnaryOperator<Object> call) {
            return new Object[] {argument, call.apply(argument)};
        }

        /** No interface has this method in all versions of Hibernate. */
        private static Object transform(SelectionQuery<?> query, TupleTransformer<?> transformer) {
            try {
                return ((SelectionQuery<?>) query.getClass()
                                .getMethod("setTupleTransformer", TupleTransformer.class)
                                .invoke(query, transformer))
                        .list();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        private static SelectionQuery<Object[]> nativeQuery(Session session) {
            return session.createNativeQuery("select digest, begins from Document", Object[].class)
                    .addSynchronizedEntityClass(Document.class)
                    .setCacheable(true);
        }
    }

    private Deployment deployment;
    private List<SessionFactory> nodes;
    private SessionFactory node;
    private SessionFactory uncached;

    Deployment.Layout layout() {
        return Deployment.Layout.SINGLE_NODE;
    }

    Map<String, ?> settings() {
        return Map.of();
    }

    @BeforeAll
    void open() throws Exception {
        deployment = new Deployment(layout());
        Map<String, Object> settings = new HashMap<>(settings());
        settings.put("hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID());
        settings.put("jakarta.persistence.sharedCache.mode", "ALL");
        nodes = deployment.open(settings, MutableEntities.ALL);
        node = nodes.get(0);
        settings.put("hibernate.hbm2ddl.auto", "none");
        settings.put("hibernate.cache.use_second_level_cache", "false");
        settings.put("hibernate.cache.use_query_cache", "false");
        uncached = new Databases().open(settings, MutableEntities.ALL);
    }

    @AfterAll
    void close() throws IOException {
        uncached.close();
        nodes.forEach(SessionFactory::close);
        deployment.close();
    }

    @BeforeEach
    void populate() {
        node.getSchemaManager().truncateMappedObjects();
        uncached.inTransaction(MutableStateTest::persistAll);
    }

    private static Object[] persistAll(Session session) {
        Document document = new Document();
        document.seat = Seat.at(1);
        document.days.add(new Day());
        Object[] all = {Seat.at(2), document.seat, document.days.get(0), document, new Gate(), new Bill(), new Memo()};
        Stream.of(all).forEach(session::persist);
        return all;
    }

    private static SelectionQuery<Object> query(Session session, String hql) {
        return session.createSelectionQuery(hql, Object.class).setCacheable(true);
    }

    private static String readAndEdit(SessionFactory factory, Function<Session, Object> read) {
        return factory.fromTransaction(session -> {
            ObjectGraph result = new ObjectGraph(read.apply(session));
            session.clear();
            result.edit();
            return result.text();
        });
    }

    private void assertAsUncached(SessionFactory factory, Function<Session, Object> read) {
        assertThat(readAndEdit(factory, read)).isEqualTo(readAndEdit(uncached, read));
    }

    @ParameterizedTest
    @EnumSource
    void anEditAfterAReadStaysInItsSession(Read read) {
        for (SessionFactory each : nodes) {
            for (int i = 0; i < 3; i++) {
                assertAsUncached(each, read.call);
            }
            assertThat(Databases.selects(each, () -> assertAsUncached(each, read.call)))
                    .as("statements")
                    .isZero();
        }
    }

    @Test
    void anEditBetweenTheFlushAndTheCommitIsNotCached() {
        node.getSchemaManager().truncateMappedObjects();
        node.inTransaction(session -> {
            ObjectGraph written = new ObjectGraph(persistAll(session));
            session.flush();
            session.clear();
            written.edit();
        });
        assertAsUncached(node, session -> session.find(Seat.class, SeatId.of(2)));
        Stream.of(Read.values()).forEach(read -> assertAsUncached(node, read.call));
    }

    @Test
    void aCommitCachesWhatWasNotEdited() {
        node.getSchemaManager().truncateMappedObjects();
        node.inTransaction(MutableStateTest::persistAll);
        node.inTransaction(session -> session.find(Seat.class, SeatId.of(1)).price++);
        assertThat(Databases.selects(node, () -> {
                    assertAsUncached(node, Read.NATURAL_ID.call);
                    assertAsUncached(node, Read.FIND_WITH_A_CALLBACK.call);
                }))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdObjectMayBeReusedAfterAClear(boolean removes) {
        node.inTransaction(session -> {
            session.find(Seat.class, SeatId.of(2)).price = 5;
            session.flush();
            session.clear();
            SeatId id = SeatId.of(2);
            Seat seat = session.find(Seat.class, id);
            seat.price = 6;
            if (removes) {
                session.remove(seat);
            }
            session.flush();
            session.clear();
            id.place = 1;
            seat.id.place = 1;
        });
        assertAsUncached(node, session -> session.find(Seat.class, SeatId.of(2)));
    }

    @Test
    void theNextRequestDoesNotSaveAnEditThatWasRolledBack() {
        Function<Session, Document> query =
                session -> (Document) query(session, "from Document").getSingleResult();
        String before = readAndEdit(uncached, Read.COLUMNS.call);
        readAndEdit(node, Read.QUERY.call);
        node.inSession(session -> {
            session.beginTransaction();
            Document document = query.apply(session);
            document.properties.put("sold", true);
            document.tags[0] = "edited";
            session.flush();
            session.getTransaction().rollback();
        });
        node.inTransaction(session -> query.apply(session).title = "final");
        assertThat(readAndEdit(uncached, Read.COLUMNS.call)).isEqualTo(before);
    }

    @Test
    void immutableValuesAreNotCopied() {
        List<Function<Session, Object>> reads = List.of(
                session -> session.find(Document.class, 0L).title,
                session -> ((Document) query(session, "from Document").getSingleResult()).title,
                session -> query(session, "select title from Document").getSingleResult());
        for (Function<Session, Object> read : reads) {
            readAndEdit(node, read);
            String first = (String) node.fromSession(read::apply);
            assertThat((String) node.fromSession(read::apply)).isSameAs(first);
        }
    }
}
