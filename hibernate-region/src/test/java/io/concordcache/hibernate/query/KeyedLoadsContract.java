package io.concordcache.hibernate.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.query.OneToOneEntities.Badge;
import io.concordcache.hibernate.query.OneToOneEntities.Details;
import io.concordcache.hibernate.query.OneToOneEntities.Draft;
import io.concordcache.hibernate.query.OneToOneEntities.Person;
import io.concordcache.hibernate.query.OneToOneEntities.Profile;
import io.concordcache.hibernate.query.OneToOneEntities.Team;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Inverse one-to-ones, missing rows and counts are hits, with the answers of no cache. Person 1 has each target, and person 2 has none. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
abstract class KeyedLoadsContract {
    static final Function<Session, Object> EVERYTHING = session -> List.of(
            String.valueOf(session.find(Person.class, 1L)),
            String.valueOf(session.find(Person.class, 2L)),
            String.valueOf(session.find(Team.class, 1L)),
            String.valueOf(session.find(Draft.class, 7L)),
            session.createSelectionQuery("from Person where name like ?1", Person.class)
                    .setParameter(1, "p%")
                    .setCacheable(true)
                    .setMaxResults(1)
                    .getResultCount());

    /** Closed in reverse order. */
    final List<AutoCloseable> resources = new ArrayList<>();

    final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    OutageStore store;
    SessionFactory plain;
    SessionFactory node;
    SessionFactory writer;

    /** Returns the stores of the reader and of the writer. */
    abstract List<CacheStore> openStores() throws IOException;

    @BeforeAll
    void start() throws IOException {
        plain = open(Map.of(
                "hibernate.hbm2ddl.auto", "create-only",
                "hibernate.cache.use_second_level_cache", "false",
                "hibernate.cache.use_query_cache", "false"));
        List<CacheStore> stores = openStores();
        store = new OutageStore(stores.getFirst());
        node = open(Map.of("hibernate.cache.concord.store", store));
        writer = open(Map.of(
                "hibernate.cache.concord.store", stores.getLast(), "hibernate.cache.concord.await-unlock", "true"));
    }

    final SessionFactory open(Map<String, ?> settings) {
        return open(getClass().getClassLoader(), settings);
    }

    final SessionFactory open(ClassLoader loader, Map<String, ?> settings) {
        Map<String, Object> all =
                new HashMap<>(Map.of("hibernate.connection.url", url, "hibernate.hbm2ddl.auto", "none"));
        all.put("hibernate.cache.default_cache_concurrency_strategy", "read-write");
        all.putAll(settings);
        Class<?>[] entities =
                OneToOneEntities.ALL.stream().map(each -> in(loader, each)).toArray(Class<?>[]::new);
        SessionFactory factory = new Databases().open(loader, all, entities);
        resources.add(factory);
        return factory;
    }

    static Class<?> in(ClassLoader loader, Class<?> type) {
        try {
            return loader.loadClass(type.getName());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : resources.reversed()) {
            each.close();
        }
    }

    @BeforeEach
    void resetRows() {
        List.of("Pass", "Guest", "Draft", "Details", "Seat", "Badge", "Profile", "Person", "Team")
                .forEach(table -> DatabaseServer.execute(url, "delete from " + table));
        DatabaseServer.execute(
                url,
                "insert into Team (id) values (1)",
                "insert into Person (id, name, team_id) select x, 'p' || x, 1 from system_range(1, 5)",
                "insert into Profile (id, motto, person_id) values (11, 'first', 1), (13, 'third', 3)",
                "insert into Badge (id, person_id) values (21, 1)",
                "insert into Seat (id, place) values (1, 31)",
                "insert into Details (person_id) values (1)");
        writer.getCache().evictAllRegions();
    }

    /** Repeats a read until it needs no SQL, and compares each answer. */
    final void assertBecomesHit(SessionFactory cached, Function<Session, Object> read) {
        String expected = answer(plain, read);
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Databases.selects(
                                cached, () -> assertThat(answer(cached, read)).isEqualTo(expected))
                        == 0);
    }

    static String answer(SessionFactory factory, Function<Session, Object> read) {
        return factory.fromTransaction(session -> String.valueOf(read.apply(session)));
    }

    static Profile profile(long id, Person person) {
        Profile profile = new Profile();
        profile.id = id;
        profile.motto = "motto" + id;
        profile.person = person;
        return profile;
    }

    static Draft draft(long id) {
        Draft draft = new Draft();
        draft.id = id;
        draft.title = "draft" + id;
        return draft;
    }

    @Test
    void hitsFollowEachKindOfWrite() {
        List<Consumer<Session>> writes = List.of(
                session -> session.persist(profile(12, session.find(Person.class, 2L))),
                session -> session.find(Profile.class, 11L).motto = "edited",
                session -> session.find(Profile.class, 11L).person = session.find(Person.class, 4L),
                session -> session.createMutationQuery("delete from Profile where id = 12")
                        .executeUpdate(),
                session -> session.doWork(jdbc -> {
                    try (var insert = jdbc.prepareStatement("insert into Badge (id, person_id) values (22, 2)")) {
                        insert.executeUpdate();
                    }
                }),
                session -> session.find(Badge.class, 21L).person = null,
                session -> {
                    Details details = new Details();
                    details.person = session.find(Person.class, 2L);
                    session.persist(details);
                },
                session -> session.createNativeMutationQuery("delete from Details where person_id = 1")
                        .executeUpdate(),
                session -> session.find(Person.class, 3L).name = "renamed",
                session -> session.createMutationQuery("insert into Seat (id, place) values (2, 32)")
                        .executeUpdate(),
                session -> session.persist(draft(7)),
                session -> session.remove(session.find(Draft.class, 7L)));
        assertBecomesHit(node, EVERYTHING);

        for (Consumer<Session> write : writes) {
            String before = answer(plain, EVERYTHING);
            writer.inTransaction(write);
            assertThat(answer(plain, EVERYTHING)).isNotEqualTo(before);
            assertBecomesHit(node, EVERYTHING);
        }
    }

    @Test
    void writesOfOtherRowsKeepTheHits() {
        Function<Session, Object> read =
                session -> session.find(Person.class, 2L) + " " + session.find(Badge.class, 99L);
        long[] lastId = {100};

        // Writers lock whole tables until they know that all instances read guards.
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
            assertBecomesHit(node, read);
            writer.inTransaction(session -> {
                session.persist(profile(++lastId[0], null));
                session.find(Profile.class, 13L).motto = "motto" + lastId[0];
                Badge badge = new Badge();
                badge.id = lastId[0];
                session.persist(badge);
            });
            return Databases.selects(node, () -> answer(node, read)) == 0;
        });
    }

    @Test
    void theDatabaseAnswersWhileTheStoreIsDown() {
        assertBecomesHit(node, EVERYTHING);

        store.startOutage();
        try {
            writer.inTransaction(session -> {
                session.persist(profile(12, session.find(Person.class, 2L)));
                session.persist(draft(7));
                session.find(Person.class, 3L).name = "renamed";
            });
            assertThat(answer(node, EVERYTHING)).isEqualTo(answer(plain, EVERYTHING));
        } finally {
            store.endOutage();
        }

        assertBecomesHit(node, EVERYTHING);
    }

    @Test
    void evictingAnEntityShowsAnotherProgramsWrite() {
        List<Consumer<org.hibernate.Cache>> evictions = List.of(
                cache -> cache.evict(Profile.class, 12L),
                cache -> cache.evict(Profile.class),
                cache -> cache.evictRegion("profiles"),
                jakarta.persistence.Cache::evictAll);
        Function<Session, Object> read =
                session -> session.find(Profile.class, 12L) + " " + session.find(Person.class, 2L);
        assertBecomesHit(node, read);

        for (int i = 0; i < evictions.size(); i++) {
            DatabaseServer.execute(
                    url,
                    i % 2 == 0
                            ? "insert into Profile (id, motto, person_id) values (12, 'outside', 2)"
                            : "delete from Profile where id = 12");
            evictions.get(i).accept(writer.getCache());
            assertBecomesHit(node, read);
        }
    }
}
