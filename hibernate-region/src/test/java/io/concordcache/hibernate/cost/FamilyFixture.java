package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.RoleClears;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.junit.jupiter.api.AfterEach;

/** Opens a small mapping of parents and children for each test, with all entities cached. */
abstract class FamilyFixture {
    @MappedSuperclass
    static class Row {
        @Id
        Long id;

        String name;

        @Override
        public String toString() {
            return String.valueOf(id);
        }
    }

    @MappedSuperclass
    static class ParentOf<C> extends Row {
        @OneToMany(mappedBy = "parent")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<C> children;

        @Override
        public String toString() {
            return children.stream().map(String::valueOf).sorted().toList().toString();
        }
    }

    @MappedSuperclass
    static class ChildOf<P> extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        P parent;
    }

    @MappedSuperclass
    static class Counting extends Row {
        @Formula("(select count(*) from Child c where c.parent_id = id)")
        long total;

        @Override
        public String toString() {
            return String.valueOf(total);
        }
    }

    final LocalStore store = new LocalStore(System::currentTimeMillis);
    final Map<String, Object> settings = new HashMap<>(Map.of(
            "hibernate.cache.concord.store", store,
            "hibernate.cache.use_query_cache", "false",
            "hibernate.cache.default_cache_concurrency_strategy", "read-write",
            "hibernate.hbm2ddl.auto", "create-only",
            "jakarta.persistence.sharedCache.mode", "ALL"));
    String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    SessionFactory factory;

    @AfterEach
    void close() {
        if (factory != null) {
            factory.close();
        }
        store.close();
    }

    void open(Class<?>... entities) {
        settings.put("hibernate.connection.url", url);
        factory = new Databases().open(settings, entities);
    }

    /** Inserts the parents 1 to 3. */
    void openWithParents(Class<?>... entities) {
        open(entities);
        sql("insert into Parent(id) values (1), (2), (3)");
    }

    /** Also gives the first parent the children 1 and 2. */
    void openWithChildren(Class<?>... entities) {
        openWithParents(entities);
        sql("insert into Child(id, parent_id, name) values (1, 1, 'a'), (2, 1, 'b')");
    }

    void sql(String statements) {
        PostgresqlServer.execute(url, statements);
    }

    void write(Consumer<Session> work) {
        factory.inTransaction(work::accept);
    }

    void bulk(String hql) {
        write(session -> session.createMutationQuery(hql).executeUpdate());
    }

    /** Reads a row through the cache, which then holds it. Returns null if there is none. */
    String read(Class<?> type, Object id) {
        Supplier<String> find =
                () -> factory.fromTransaction(session -> Objects.toString(session.find(type, id), null));
        String found = find.get();
        if (found != null) {
            assertThat(Databases.selects(factory, () -> assertThat(find.get()).isEqualTo(found)))
                    .as("selects of a second read")
                    .isZero();
        }
        return found;
    }

    /** {@linkplain #read Reads} the rows from the identifier 1 on. */
    void assertReads(Class<?> type, String... expected) {
        assertThat(LongStream.rangeClosed(1, expected.length).mapToObj(id -> read(type, id)))
                .containsExactly(expected);
    }

    /** Returns the causes for which roles have been cleared. */
    List<String> clearCauses() {
        return RoleClears.of(store).counts().keySet().stream()
                .map(each -> each.cause())
                .distinct()
                .toList();
    }

    /** Gives a new row the identifier 1. */
    static <T extends Row> T first(T row) {
        row.id = 1L;
        return row;
    }

    static void commit(Session session, Runnable work) {
        session.beginTransaction();
        work.run();
        session.getTransaction().commit();
    }
}
