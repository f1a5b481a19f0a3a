package io.concordcache.hibernate.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.sql.Connection;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A write outdates the results that it changes, and leaves those of other keys and columns. */
@Tag("slow")
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class QueryGuardsTest {
    private static final String TITLES_1 = "select t.title from Task t where t.board.id = 1 order by t.id";
    private static final String TITLES_2 = "select t.title from Task t where t.board.id = 2 order by t.id";
    private static final String TITLES_3 = "select t.title from Task t where t.board.id = 3 order by t.id";
    private static final String LIST = "select t.title from Task t where t.board.id in (2, 3) order by t.id";
    private static final String JOIN = "select t.title from Board b left join b.tasks t where b.id = 2 order by t.id";
    private static final String COUNT_1 = "select count(*) from Task t where t.board.id = 1";
    private static final String COUNT = "select count(*) from Task";
    private static final String BY_NAME = "select b.id from Board b where lower(b.name) = 'fourth'";
    private static final String OPAQUE = "select t.id from Task t where t.title = (select max(u.title) from Task u)";
    private static final String NOTES_1 = "select n.text from Note n where n.board.id = 1 order by n.id";
    private static final String NOTES_2 = "select n.text from Note n where n.board.id = 2 order by n.id";
    private static final List<String> ALL =
            List.of(TITLES_1, TITLES_2, TITLES_3, LIST, JOIN, COUNT_1, COUNT, BY_NAME, OPAQUE, NOTES_1, NOTES_2);

    @Entity(name = "Board")
    static class Board {
        @Id
        long id;

        @Column(unique = true)
        String name;

        @OneToMany(mappedBy = "board")
        List<Task> tasks = new ArrayList<>();
    }

    @Entity(name = "Task")
    static class Task {
        @Id
        long id;

        @Version
        int version;

        @ManyToOne(fetch = FetchType.LAZY)
        Board board;

        String title;
        int views;
    }

    @Entity(name = "Note")
    static class Note {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @ManyToOne(fetch = FetchType.LAZY)
        Board board;

        String text;
    }

    @Entity(name = "Country")
    static class Country {
        @Id
        @Column(columnDefinition = "varchar_ignorecase(3)")
        String code;
    }

    @Entity(name = "Office")
    static class Office {
        @Id
        long id;

        @Version
        int version;

        @ManyToOne
        Country country;

        int desks;
    }

    @Nested
    class OnSingleNode extends Contract {
        OnSingleNode() {
            super(Deployment.Layout.SINGLE_NODE);
        }
    }

    @Nested
    class OnClients extends Contract {
        OnClients() {
            super(Deployment.Layout.CLIENTS);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Contract {
        private final Deployment.Layout layout;
        private Deployment deployment;
        private SessionFactory writer;
        private SessionFactory reader;
        private long noteId;

        Contract(Deployment.Layout layout) {
            this.layout = layout;
        }

        @BeforeAll
        void open() throws Exception {
            deployment = new Deployment(layout).withAwaitedUnlocks();
            List<SessionFactory> nodes = deployment.open(
                    Map.of(
                            "hibernate.connection.url",
                            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                            "hibernate.cache.region.factory_class",
                            "concord"),
                    Board.class,
                    Task.class,
                    Note.class,
                    Country.class,
                    Office.class);
            writer = nodes.get(0);
            reader = nodes.get(1);
        }

        @AfterAll
        void close() throws Exception {
            reader.close();
            writer.close();
            deployment.close();
        }

        @BeforeEach
        void fill() {
            writer.inTransaction(session -> List.of("Note", "Task", "Board")
                    .forEach(entity ->
                            session.createMutationQuery("delete from " + entity).executeUpdate()));
            writer.inTransaction(session -> {
                for (long id = 1; id <= 3; id++) {
                    addBoard(session, id, "board " + id);
                    addTask(session, id, id);
                }
                noteId = addNote(session, 1).id;
            });
        }

        @Test
        void anInsertOutdatesItsKeys() {
            assertOutdates(session -> addTask(session, 4, 1), TITLES_1, COUNT_1, COUNT, OPAQUE);
            assertOutdates(session -> addBoard(session, 4, "Fourth"), BY_NAME);
            assertOutdates(session -> addBoard(session, 5, "Fifth"));
        }

        @Test
        void anInsertOutdatesTheIdentifierThatTheDatabaseChooses() {
            String next = "select n.text from Note n where n.id = " + (noteId + 1);
            awaitHits(List.of(next));

            assertOutdates(session -> addNote(session, 2), NOTES_2);

            assertThat(cached(next)).containsExactly("note");
        }

        @Test
        void anUpdateOutdatesItsColumns() {
            assertOutdates(session -> session.find(Task.class, 2L).title = "new", TITLES_2, LIST, JOIN, OPAQUE);
            assertOutdates(session -> session.find(Task.class, 2L).views++, OPAQUE);
        }

        @Test
        void aMoveOutdatesTheOldAndTheNewKey() {
            assertOutdates(
                    session -> session.find(Task.class, 1L).board = session.getReference(Board.class, 3L),
                    TITLES_1,
                    TITLES_3,
                    LIST,
                    COUNT_1,
                    OPAQUE);
        }

        @Test
        void aDeleteOutdatesItsKeys() {
            assertOutdates(session -> session.remove(session.find(Task.class, 3L)), TITLES_3, LIST, COUNT, OPAQUE);
        }

        @Test
        void aTransactionReadsItsOwnWrites() {
            awaitHits(ALL);
            reader.inTransaction(session -> {
                addTask(session, 4, 1);
                assertThat(query(session, COUNT_1, true)).containsExactly(2L);
                session.getTransaction().setRollbackOnly();
            });

            assertAnswers();
        }

        @Test
        void anUpdateThatUndoesAMoveOutdatesTheKeyThatItHasNotSeen() {
            writer.inTransaction(session -> {
                Note note = session.find(Note.class, noteId);
                reader.inTransaction(
                        other -> other.find(Note.class, noteId).board = other.getReference(Board.class, 2L));
                awaitHits(ALL);
                note.text = "edited";
            });

            assertThat(cached(NOTES_2)).isEmpty();
            assertAnswers();
        }

        @Test
        void aVersionDoesNotHideABulkMove() {
            writer.inTransaction(session -> session.find(Task.class, 1L).views++);
            writer.inTransaction(session -> {
                Task task = session.find(Task.class, 1L);
                reader.inTransaction(other -> other.createMutationQuery("update Task set board.id = 2 where id = 1")
                        .executeUpdate());
                awaitHits(ALL);
                task.views++;
            });

            assertThat(cached(TITLES_2)).hasSize(1);
            assertAnswers();
        }

        @Test
        void aVersionDoesNotHideAnotherRowWithTheSameIdentifier() {
            writer.inTransaction(session -> session.find(Task.class, 3L).views++);
            writer.inTransaction(session -> {
                Task task = session.find(Task.class, 1L);
                reader.inTransaction(other -> other.remove(other.find(Task.class, 1L)));
                reader.inTransaction(other -> addTask(other, 1, 2));
                awaitHits(ALL);
                task.views++;
            });

            assertThat(cached(TITLES_2)).hasSize(1);
            assertAnswers();
        }

        @Test
        void aVersionThatASavepointHasUndoneProvesNothing() {
            for (int i = 0; i < 3; i++) {
                writer.inTransaction(session -> session.find(Task.class, 3L).views++);
            }
            writer.inSession(session -> {
                session.beginTransaction();
                Savepoint savepoint = session.doReturningWork(Connection::setSavepoint);
                session.find(Task.class, 1L).views++;
                session.flush();
                session.clear();
                Task task = session.find(Task.class, 1L);
                session.doWork(connection -> connection.rollback(savepoint));
                session.getTransaction().commit();
                reader.inTransaction(other -> other.find(Task.class, 1L).board = other.getReference(Board.class, 2L));
                awaitHits(ALL);

                session.beginTransaction();
                task.views++;
                session.getTransaction().commit();
            });

            assertThat(cached(TITLES_2)).hasSize(1);
        }

        @Test
        void anUpdateMayRespellAReference() {
            String codes = "select o.country.code from Office o";
            writer.inTransaction(session -> session.createNativeMutationQuery(
                            "insert into Country (code) values ('abc'); insert into Office (id, version, country_code, desks) values (1, 0, 'ABC', 0)")
                    .executeUpdate());
            awaitHits(List.of(codes));

            writer.inTransaction(
                    session -> session.createSelectionQuery("from Office o join fetch o.country", Office.class)
                            .getSingleResult()
                            .desks++);

            assertThat(cached(codes)).containsExactly("abc");
        }

        @Test
        void noWriterUsesGuardsBesideAnInstanceThatMayCommitWithoutALock() {
            Map<String, Object> settings = new HashMap<>(Map.of(
                    "hibernate.cache.concord.store", deployment.store(1),
                    "hibernate.cache.region.factory_class", "concord",
                    "hibernate.cache.concord.on-unavailable", "degrade",
                    "hibernate.cache.concord.time-to-live", "1h",
                    "hibernate.hbm2ddl.auto", "none"));
            List.of("hibernate.connection.url", "hibernate.cache.region_prefix")
                    .forEach(key -> settings.put(key, reader.getProperties().get(key)));
            try (SessionFactory _ =
                    new Databases().open(settings, Board.class, Task.class, Note.class, Country.class, Office.class)) {
                await().until(() -> !survivesAnotherTasksUpdate(TITLES_1));
            }
            await().until(() -> survivesAnotherTasksUpdate(TITLES_1));
        }

        private boolean survivesAnotherTasksUpdate(String query) {
            awaitHits(List.of(query));
            writer.inTransaction(session -> session.find(Task.class, 2L).views++);
            return isHit(query);
        }

        private void assertOutdates(Consumer<Session> write, String... outdated) {
            awaitHits(ALL);
            writer.inTransaction(write);

            assertThat(ALL.stream().filter(each -> !isHit(each))).containsExactlyInAnyOrder(outdated);
            assertAnswers();
        }

        private void assertAnswers() {
            for (String each : ALL) {
                List<Object> expected = reader.fromTransaction(session -> query(session, each, false));
                assertThat(cached(each)).as(each).isEqualTo(expected);
            }
        }

        private void awaitHits(List<String> queries) {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> queries.stream().filter(this::isHit).count() == queries.size());
        }

        private boolean isHit(String hql) {
            return Databases.selects(reader, () -> cached(hql)) == 0;
        }

        private List<Object> cached(String hql) {
            return reader.fromTransaction(session -> query(session, hql, true));
        }

        private static List<Object> query(Session session, String hql, boolean isCacheable) {
            return session.createSelectionQuery(hql, Object.class)
                    .setCacheable(isCacheable)
                    .getResultList();
        }

        private static void addBoard(Session session, long id, String name) {
            Board board = new Board();
            board.id = id;
            board.name = name;
            session.persist(board);
        }

        private static void addTask(Session session, long id, long board) {
            Task task = new Task();
            task.id = id;
            task.title = "task " + id;
            task.board = session.getReference(Board.class, board);
            session.persist(task);
        }

        private static Note addNote(Session session, long board) {
            Note note = new Note();
            note.text = "note";
            note.board = session.getReference(Board.class, board);
            session.persist(note);
            return note;
        }
    }
}
