package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.LockModeType;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** At the default level of MySQL and MariaDB, keys are selected only after the application's own reads have fixed the snapshot. */
@Tag("system")
class MariadbKeySelectTest extends FamilyFixture {
    @Entity(name = "Parent")
    static class Cart extends ParentOf<Line> {}

    @Entity(name = "Child")
    static class Line extends ChildOf<Cart> {}

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum FirstStep {
        NONE(false, session -> {}),
        REFERENCE(false, session -> session.getReference(Cart.class, 2L)),
        LOCKING_FIND(false, session -> session.find(Cart.class, 2L, LockModeType.PESSIMISTIC_WRITE, Map.of())),
        SHARING_FIND(false, session -> session.find(Cart.class, 2L, LockModeType.PESSIMISTIC_READ, Map.of())),
        LOCKING_QUERY(
                false,
                session -> session.createSelectionQuery("from Parent where id = 2", Cart.class)
                        .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                        .list()),
        QUERY_WITHOUT_A_TABLE(
                false,
                session ->
                        session.createSelectionQuery("select 1", Integer.class).list()),
        IMPOSSIBLE_QUERY(
                false,
                session -> session.createSelectionQuery("select count(*) from Parent where 1 = 0", Long.class)
                        .list()),
        READ_AND_COMMIT(false, session -> {
            session.find(Cart.class, 3L);
            session.doWork(Connection::commit);
        }),
        LOCKING_NATIVE_QUERY(
                false,
                session -> session.createNativeQuery("SELECT * FROM Parent WHERE id = 2\nFOR UPDATE", Cart.class)
                        .list()),
        NATIVE_QUERY(
                true,
                session -> session.createNativeQuery("SELECT * FROM Parent", Cart.class)
                        .list()),
        TUPLES(
                true,
                session -> session.createSelectionQuery("select p.id, p from Parent p", Object[].class)
                        .list()),
        HIT(true, session -> session.find(Cart.class, 2L)),
        MISS(true, session -> session.find(Cart.class, 9L)),
        QUERY(
                true,
                session ->
                        session.createSelectionQuery("from Parent", Cart.class).list());

        final boolean fixesSnapshot;
        final Consumer<Session> work;

        FirstStep(boolean fixesSnapshot, Consumer<Session> work) {
            this.fixesSnapshot = fixesSnapshot;
            this.work = work;
        }
    }

    Database database() {
        return Database.MARIADB;
    }

    @BeforeEach
    void createDatabase() throws IOException {
        url = SharedServers.take(database()).createDatabase();
        settings.put("hibernate.connection.isolation", "REPEATABLE_READ");
    }

    /** Reads without a transaction, whose first read would be a miss. */
    @Override
    String read(Class<?> type, Object id) {
        Supplier<String> find = () -> factory.fromSession(session -> Objects.toString(session.find(type, id), null));
        String found = find.get();
        if (found != null) {
            assertThat(Databases.selects(factory, () -> assertThat(find.get()).isEqualTo(found)))
                    .as("selects of a second read")
                    .isZero();
        }
        return found;
    }

    private void openWarm() {
        openWithChildren(Cart.class, Line.class);
        assertReads(Cart.class, "[1, 2]", "[]");
    }

    /** Deletes a line by reference, and returns whether the transaction then sees another's commit. */
    private boolean seesALaterCommit(FirstStep first) {
        return factory.fromTransaction(session -> {
            first.work.accept(session);
            session.remove(session.getReference(Line.class, 1L));
            session.flush();
            sql("insert into Parent(id) values (4)");
            return session.find(Cart.class, 4L) != null;
        });
    }

    @ParameterizedTest
    @EnumSource
    void theSnapshotBeginsAsWithoutACache(FirstStep first) {
        openWarm();
        assertThat(seesALaterCommit(first)).isNotEqualTo(first.fixesSnapshot);
        assertThat(clearCauses()).isEqualTo(first.fixesSnapshot ? List.of() : List.of("isolation"));
        assertReads(Cart.class, "[2]", "[]");
    }

    @Test
    void ignoringTheIsolationForHitsDoesNotPermitTheSelect() {
        settings.put("hibernate.cache.concord.isolation", "ignore");
        openWarm();
        assertThat(seesALaterCommit(FirstStep.NONE)).isTrue();
    }

    @Test
    void readCommittedKeepsTheSelect() {
        settings.put("hibernate.connection.isolation", "READ_COMMITTED");
        openWarm();
        assertThat(seesALaterCommit(FirstStep.NONE)).isTrue();
        assertThat(clearCauses()).isEmpty();
        assertReads(Cart.class, "[2]", "[]");
    }

    @Test
    void readingTheMetadataOfALateTableFixesNoSnapshot() {
        settings.put("hibernate.hbm2ddl.auto", "none");
        open(Cart.class, Line.class);
        sql("create table Parent(id bigint primary key, name text)");
        sql("create table Child(id bigint primary key, name text, parent_id bigint)");
        sql("insert into Child(id) values (1)");

        assertThat(seesALaterCommit(FirstStep.NONE)).isTrue();
    }

    @Test
    void aFirstWriteToATableThatThePoolCannotSeeAssumesCascades() throws IOException, SQLException {
        settings.put("hibernate.cache.concord.database", "shop");
        settings.put("hibernate.hbm2ddl.auto", "none");
        sql("create table Parent(id bigint primary key, name text)");
        sql(
                "create table Child(id bigint primary key, name text, parent_id bigint, foreign key (parent_id) references Parent(id) on delete cascade)");
        openWarm();
        settings.put("hibernate.connection.url", SharedServers.take(database()).createDatabase());

        try (SessionFactory writer = new Databases().open(settings, Cart.class, Line.class);
                Connection ofTenant = DriverManager.getConnection(url);
                Session session = writer.withOptions().connection(ofTenant).openSession()) {
            commit(
                    session,
                    () -> session.createMutationQuery("delete from Parent").executeUpdate());
        }

        assertThat(read(Line.class, 1L)).isNull();
    }

    @Test
    void aStatelessUpdateAfterAHitKeepsTheSelect() {
        openWarm();
        factory.inStatelessTransaction(session -> {
            Line line = Stateless.get(session, Line.class, 1L);
            line.parent = null;
            session.update(line);
        });
        assertThat(clearCauses()).isEmpty();
        assertReads(Cart.class, "[2]", "[]");
    }

    @Test
    void aBatchedUpdateLeavesAnOpenStreamAlone() {
        settings.put("hibernate.connection.isolation", "READ_COMMITTED");
        openWarm();
        factory.inStatelessTransaction(session -> {
            session.setJdbcBatchSize(10);
            try (Stream<Long> ids = session
                    .createSelectionQuery("select id from Parent", Long.class)
                    .setFetchSize(database() == Database.MYSQL ? Integer.MIN_VALUE : 1)
                    .stream()) {
                ids.filter(id -> id == 1).forEach(id -> session.update(first(new Line())));
            }
        });
        assertThat(clearCauses()).containsExactly("isolation");
        assertReads(Cart.class, "[2]", "[]");
    }
}
