package io.concordcache.hibernate.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.EnhancingClassLoader;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.query.OneToOneEntities.Draft;
import io.concordcache.hibernate.query.OneToOneEntities.Guest;
import io.concordcache.hibernate.query.OneToOneEntities.Person;
import io.concordcache.hibernate.query.OneToOneEntities.Profile;
import io.concordcache.hibernate.query.OneToOneEntities.Team;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.TenantId;
import org.hibernate.graph.RootGraph;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on a single node, and what does not depend on the kind of node. */
@Tag("slow")
class KeyedLoadsTest extends KeyedLoadsContract {
    private static final String REGION = "concord-loads-by-key";
    private static final Function<Session, Object> MISSING = session -> session.find(Draft.class, 7L);
    private static final Function<Session, Object> TEAM = session -> session.find(Team.class, 1L);

    private final AtomicLong skippedMillis = new AtomicLong();

    @Override
    List<CacheStore> openStores() {
        LocalStore local = new LocalStore(() -> System.currentTimeMillis() + skippedMillis.get());
        resources.add(local);
        return List.of(local);
    }

    private Map<String, Object> ownRegions(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("hibernate.cache.concord.store", store);
        all.put("hibernate.cache.region_prefix", UUID.randomUUID().toString());
        return all;
    }

    private void insertDraftUnseen() {
        DatabaseServer.execute(url, "insert into Draft (id, title, deleted) values (7, 'outside', false)");
    }

    @Test
    void aTransactionSeesItsOwnChanges() {
        assertBecomesHit(node, EVERYTHING);
        Function<Session, Object> write = session -> {
            session.persist(draft(7));
            session.find(Profile.class, 13L).motto = "own";
            session.persist(profile(12, session.getReference(Person.class, 2L)));
            String unflushed = session.find(Person.class, 3L) + " " + MISSING.apply(session);
            session.flush();
            session.clear();
            return unflushed + EVERYTHING.apply(session);
        };

        assertThat(rolledBack(node, write)).isEqualTo(rolledBack(plain, write));
        assertBecomesHit(node, EVERYTHING);
    }

    private static Object rolledBack(SessionFactory factory, Function<Session, Object> work) {
        return factory.fromSession(session -> {
            session.beginTransaction();
            Object result = work.apply(session);
            session.getTransaction().rollback();
            return result;
        });
    }

    @Test
    void aLockAMergeAndABypassReadTheDatabase() {
        List<Function<Session, Object>> reads = List.of(
                session -> session.find(Draft.class, 7L, LockModeType.PESSIMISTIC_WRITE, Map.of()),
                session -> session.find(
                        Draft.class, 7L, Map.of("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.BYPASS)),
                session -> {
                    session.merge(draft(7));
                    session.flush(); // an insert would fail
                    return null;
                },
                session -> {
                    Person person = session.find(Person.class, 2L);
                    session.refresh(person);
                    return person.badge;
                },
                session -> {
                    session.setProperty("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.BYPASS);
                    session.setCacheMode(CacheMode.IGNORE);
                    return EVERYTHING.apply(session);
                });

        for (Function<Session, Object> read : reads) {
            resetRows();
            assertBecomesHit(node, EVERYTHING);
            insertDraftUnseen();
            DatabaseServer.execute(url, "update Badge set person_id = 2");

            Function<Session, Object> text = read.andThen(String::valueOf);
            assertThat(rolledBack(node, text)).isEqualTo(rolledBack(plain, text));
        }
    }

    @Test
    void readOnlySessionsFiltersAndGraphsKeepTheirEffect() {
        assertBecomesHit(node, EVERYTHING);

        assertBecomesHit(node, session -> {
            session.setDefaultReadOnly(true);
            return session.isReadOnly(session.find(Person.class, 1L).profile);
        });
        assertBecomesHit(node, session -> session.isReadOnly(session.find(Person.class, 1L).profile));
        assertBecomesHit(node, session -> {
            RootGraph<Person> graph = session.createEntityGraph(Person.class);
            graph.addAttributeNodes("badge");
            return session.find(Person.class, 1L, Map.of("jakarta.persistence.loadgraph", graph));
        });
        for (String motto : List.of("other", "other", "other", "first", "first", "other")) {
            Function<Session, Object> read = session -> {
                session.enableFilter("motto").setParameter("text", motto);
                return session.find(Profile.class, 11L) + " " + session.find(Person.class, 1L);
            };
            assertThat(answer(node, read)).isEqualTo(answer(plain, read));
        }
    }

    @Test
    void aSnapshotDoesNotShowALaterTarget() {
        SessionFactory cached = open(ownRegions(Map.of("hibernate.connection.isolation", "SERIALIZABLE")));
        Function<Session, Object> read =
                session -> session.createNativeQuery("select count(*) from Profile", Long.class)
                                .getSingleResult() + " " + session.find(Person.class, 2L);
        answer(cached, read);

        cached.inTransaction(session -> {
            Object before = read.apply(session);
            session.clear();
            cached.inTransaction(other -> other.persist(profile(12, other.find(Person.class, 2L))));
            for (int i = 0; i < 3; i++) {
                assertThat(answer(cached, read)).isEqualTo(answer(plain, read)).isNotEqualTo(before);
            }
            assertThat(read.apply(session)).isEqualTo(before);
        });
    }

    @Entity(name = "Ledger")
    @Cacheable
    static class Ledger {
        @Id
        long id = 1;

        @TenantId
        String tenant;
    }

    @Entity(name = "Memo")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "memos")
    static class Memo {
        @Id
        long id;

        String text;
    }

    @Test
    void settingsThatNameEachRegionNeedNotNameThatOfTheLoads() {
        Map<String, Object> settings = ownRegions(Map.of("hibernate.cache.concord.on-unavailable", "degrade"));
        for (String region : List.of("memos", "default-query-results-region")) {
            String qualified = settings.get("hibernate.cache.region_prefix") + "." + region;
            settings.put("hibernate.cache.concord." + qualified + ".time-to-live", "1m");
        }
        Databases database = new Databases();
        database.open(settings, Memo.class).close();
        settings.put("hibernate.cache.concord.missing-region", "fail");

        try (SessionFactory cached = database.open(settings, Memo.class)) {
            Runnable read = () -> cached.inSession(
                    session -> assertThat(session.find(Memo.class, 1L)).isNull());
            await().until(() -> Databases.selects(cached, read) == 0);
            skippedMillis.addAndGet(61_000);
            assertThat(Databases.selects(cached, read)).isOne();
        }
    }

    @Test
    void aRowIsMissingOnlyForOtherTenants() {
        try (SessionFactory cached = new Databases().open(ownRegions(Map.of()), Ledger.class)) {
            Function<Object, Session> open =
                    tenant -> cached.withOptions().tenantIdentifier(tenant).openSession();
            Predicate<String> finds = tenant -> {
                try (Session session = open.apply(tenant)) {
                    return session.find(Ledger.class, 1L) != null;
                }
            };
            assertThat(Stream.of("a", "b", "a", "b").filter(finds)).isEmpty();
            assertThat(Databases.selects(
                            cached, () -> assertThat(finds.test("a")).isFalse()))
                    .isZero();

            try (Session session = open.apply("a")) {
                session.setCacheMode(CacheMode.IGNORE);
                session.beginTransaction();
                session.persist(new Ledger());
                session.getTransaction().commit();
            }

            assertThat(Stream.of("b", "b", "a", "b", "a").filter(finds)).containsExactly("a", "a");
        }
    }

    @Test
    void aStatelessSessionHitsAMissingRow() {
        Runnable read = () -> node.inStatelessSession(
                session -> assertThat(Stateless.get(session, Draft.class, 7L)).isNull());
        read.run();
        read.run();

        // The stateless sessions of Hibernate 6.6 ignore the cache.
        assertThat(Databases.selects(node, read)).isEqualTo(HibernateVersion.isAtLeast(7, 0) ? 0 : 1);
        writer.inStatelessTransaction(session -> Stateless.insert(session, draft(7)));
        node.inStatelessSession(
                session -> assertThat(Stateless.get(session, Draft.class, 7L)).isNotNull());
    }

    @Test
    void aRefusedInsertShowsTheRowThatAnotherProgramHasInserted() {
        assertBecomesHit(node, MISSING);
        insertDraftUnseen();

        assertThatThrownBy(() -> node.inTransaction(session -> session.persist(draft(7))))
                .isInstanceOf(PersistenceException.class);

        assertBecomesHit(node, MISSING);
    }

    @Test
    void otherLoadsByIdNeitherAskNorFillTheQueryCache() {
        DatabaseServer.execute(
                url, "insert into Draft (id, title, deleted) select x, 'd', false from system_range(100, 149)");
        Statistics statistics = node.getStatistics();
        statistics.clear();

        for (long id = 100; id < 200; id++) {
            long each = id;
            node.inTransaction(session -> session.find(Draft.class, each));
            node.inTransaction(session -> session.merge(draft(each + 100)));
            node.inTransaction(session -> session.persist(draft(each + 200)));
        }

        assertThat(statistics.getQueryCacheMissCount() + statistics.getQueryCachePutCount())
                .isZero();
    }

    @Test
    void aRowThatHasAppearedIsStoredOnlyAsAnEntity() {
        assertBecomesHit(node, MISSING);
        insertDraftUnseen();
        node.getCache().evictAllRegions();

        assertBecomesHit(node, MISSING);

        assertThat(node.getStatistics().getQueryRegionStatistics(REGION).getElementCountInMemory())
                .isZero();
    }

    @Test
    void loadsHaveTheirOwnRegionAndAreNoQueriesInTheStatistics() {
        Statistics statistics = node.getStatistics();
        assertBecomesHit(node, TEAM);
        statistics.clear();

        assertBecomesHit(node, TEAM);

        assertThat(statistics.getQueries()).isEmpty();
        assertThat(statistics.getQueryRegionStatistics(REGION).getHitCount())
                .isPositive()
                .isEqualTo(statistics.getQueryCacheHitCount());
    }

    @Test
    void aCountFollowsTheHintOfItsQuery() {
        for (String sql : List.of("from Person", "select * from Person")) {
            Function<Boolean, Function<Session, Object>> count = hint -> session -> (sql.startsWith("from")
                            ? session.createSelectionQuery(sql, Person.class)
                            : session.createNativeQuery(sql, Object.class).addSynchronizedEntityClass(Person.class))
                    .setCacheable(hint)
                    .getResultCount();
            assertBecomesHit(node, count.apply(true));
            assertThat(Databases.selects(node, () -> answer(node, count.apply(false))))
                    .isOne();
            writer.inTransaction(
                    session -> session.remove(session.find(Person.class, sql.startsWith("from") ? 5L : 4L)));
            assertBecomesHit(node, count.apply(true));
        }
    }

    @Test
    void aTargetThatIsNotCachedIsReadFromTheDatabase() {
        DatabaseServer.execute(url, "insert into Guest (id) values (1)");
        Function<Session, Object> read = session -> {
            session.setDefaultReadOnly(true);
            return session.find(Guest.class, 1L);
        };
        for (int i = 0; i < 3; i++) {
            assertThat(answer(node, read)).isEqualTo("guest null");
        }

        DatabaseServer.execute(url, "insert into Pass (id, guest_id) values (5, 1)");

        assertThat(answer(node, read)).isEqualTo("guest 5");
    }

    @Test
    void aResultExpiresWithItsEntity() {
        SessionFactory expiring = open(ownRegions(Map.of("hibernate.cache.concord.profiles.time-to-live", "1h")));
        Function<Session, Object> read =
                session -> session.find(Profile.class, 12L) + " " + session.find(Person.class, 2L);
        assertBecomesHit(expiring, read);
        DatabaseServer.execute(url, "insert into Profile (id, motto, person_id) values (12, 'outside', 2)");

        skippedMillis.addAndGet(3_600_001);

        assertBecomesHit(expiring, read);
    }

    @Test
    void resultsThatNeverLastAddLittleSql() {
        SessionFactory evicting = open(ownRegions(Map.of()));
        Runnable read = () -> {
            evicting.getCache().evictQueryRegion(REGION);
            answer(evicting, TEAM);
        };
        for (int i = 0; i < 100; i++) { // uses up the credit
            read.run();
        }
        long withoutCache = Databases.selects(plain, () -> answer(plain, TEAM));

        assertThat(Databases.selects(evicting, () -> {
                    for (int i = 0; i < 100; i++) {
                        read.run();
                    }
                }))
                .isLessThanOrEqualTo(100 * withoutCache);
    }

    @Test
    void targetsHitWithBatchFetching() {
        assertBecomesHit(open(ownRegions(Map.of("hibernate.default_batch_fetch_size", "16"))), EVERYTHING);
    }

    /** Hibernate cannot store the shallow result of a load by id, so only the person with details becomes a hit. */
    @Test
    void aShallowResultHoldsOnlyTheTargetsId() {
        SessionFactory cached = open(ownRegions(Map.of("hibernate.cache.query_cache_layout", "shallow")));

        for (int i = 0; i < 4; i++) {
            assertThat(answer(cached, EVERYTHING)).isEqualTo(answer(plain, EVERYTHING));
        }
        assertBecomesHit(cached, session -> session.find(Person.class, 1L));
    }

    @Test
    void enhancedEntitiesHit() {
        ClassLoader loader = new EnhancingClassLoader(OneToOneEntities.class);
        SessionFactory cached = open(loader, ownRegions(Map.of()));
        Function<Session, Object> read = session -> {
            Class<?> type = session.getSessionFactory() == cached ? in(loader, Person.class) : Person.class;
            return session.find(type, 1L) + " " + session.find(type, 2L);
        };

        assertBecomesHit(cached, read);
        cached.inTransaction(session ->
                session.createMutationQuery("update Badge set person.id = 2").executeUpdate());
        assertBecomesHit(cached, read);
    }

    @Test
    void withoutTheQueryCacheTheReportNamesItsSetting() {
        SessionFactory cached = open(ownRegions(Map.of("hibernate.cache.use_query_cache", "false")));

        for (int i = 0; i < 30; i++) {
            assertThat(answer(cached, EVERYTHING)).isEqualTo(answer(plain, EVERYTHING));
        }

        assertThat(CacheReport.of(cached)
                        .role(Person.class.getName())
                        .orElseThrow()
                        .remedy()
                        .orElseThrow())
                .contains("hibernate.cache.use_query_cache=true");
    }
}
