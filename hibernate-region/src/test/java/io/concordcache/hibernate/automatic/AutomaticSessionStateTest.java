package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.EnhancingClassLoader;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.OneToOne;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.NaturalId;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A hit leaves the session with the objects that it would have without a cache, and initializes the same ones. */
@Tag("each-version")
@WithoutReadTimeout
@ExtendWith(QuietHibernate.class)
class AutomaticSessionStateTest {
    @Entity(name = "Team")
    @BatchSize(size = 3)
    @FilterDef(name = "none", defaultCondition = "1 = 0", applyToLoadByKey = true)
    @Filter(name = "none")
    static class Team {
        @Id
        long id;

        @NaturalId
        String code;

        @ElementCollection
        @BatchSize(size = 3)
        Set<String> colors = new HashSet<>(Set.of("red"));

        @ElementCollection
        @Fetch(FetchMode.SUBSELECT)
        Set<String> songs = new HashSet<>(Set.of("anthem"));
    }

    @Entity(name = "Vehicle")
    static class Vehicle {
        @Id
        long id = 1;
    }

    @Entity(name = "Taxi")
    static class Taxi extends Vehicle {
        @OneToOne
        Driver driver;
    }

    @Entity(name = "Driver")
    static class Driver {
        @Id
        long id = 1;

        @OneToOne(mappedBy = "driver")
        Taxi taxi;
    }

    private static LocalStore store;
    private static Class<?> enhancedMemo;
    private static SessionFactory cached;
    private static SessionFactory plain;

    @BeforeAll
    static void open() throws ReflectiveOperationException {
        ClassLoader loader = new EnhancingClassLoader(Memo.class);
        enhancedMemo = loader.loadClass(Memo.class.getName());
        store = new LocalStore(System::currentTimeMillis);
        cached = open(loader, Map.of(Library.SWITCH, "true", "hibernate.cache.concord.store", store));
        plain = open(loader, Map.of("hibernate.cache.use_second_level_cache", "false"));
    }

    private static SessionFactory open(ClassLoader loader, Map<String, Object> settings)
            throws ReflectiveOperationException {
        SessionFactory factory = new MetadataSources(
                        new StandardServiceRegistryBuilder(new BootstrapServiceRegistryBuilder()
                                        .applyClassLoader(loader)
                                        .build())
                                .applySettings(settings)
                                .applySetting("hibernate.connection.url", Library.newDatabase())
                                .applySetting("hibernate.hbm2ddl.auto", "create-only")
                                .applySetting("hibernate.generate_statistics", "true")
                                .build())
                .addAnnotatedClasses(Team.class, Vehicle.class, Taxi.class, Driver.class, enhancedMemo)
                .buildMetadata()
                .buildSessionFactory();
        Object memo = enhancedMemo.getConstructor().newInstance();
        factory.inTransaction(session -> {
            for (long id = 1; id <= 5; id++) {
                Team team = new Team();
                team.id = id;
                team.code = "team" + id;
                session.persist(team);
            }
            Taxi taxi = new Taxi();
            taxi.driver = new Driver();
            taxi.driver.taxi = taxi;
            session.persist(taxi.driver);
            session.persist(taxi);
            session.persist(memo);
        });
        return factory;
    }

    @AfterAll
    static void close() {
        cached.close();
        plain.close();
        store.close();
    }

    /** Repeats a read until it needs no SQL, and compares each answer. */
    private static void assertHitIsAsWithoutCache(Function<Session, ?> read) {
        Object expected = plain.fromTransaction(read);
        Runnable comparison =
                () -> assertThat((Object) cached.fromTransaction(read)).isEqualTo(expected);
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> selects(cached, comparison) == 0);
    }

    private static List<Team> references(Session session) {
        return LongStream.rangeClosed(2, 5)
                .mapToObj(id -> session.getReference(Team.class, id))
                .toList();
    }

    private static List<Boolean> initialized(List<?> all) {
        return all.stream().map(Hibernate::isInitialized).toList();
    }

    private static List<Boolean> initializeFirst(List<?> all) {
        Hibernate.initialize(all.getFirst());
        return initialized(all);
    }

    private static List<?> collections(Session session, Function<Team, ?> attribute) {
        return session.createSelectionQuery("from Team order by id", Team.class).list().stream()
                .map(attribute)
                .toList();
    }

    @Test
    void aHitInitializesTheProxiesOfItsBatch() {
        // An owner in a batch is a hit only if its collections with subselect fetching are cached.
        assertHitIsAsWithoutCache(session -> initializeFirst(collections(session, team -> team.songs)));
        assertHitIsAsWithoutCache(session -> initializeFirst(references(session)));
        assertHitIsAsWithoutCache(session -> {
            List<Team> others = references(session);
            session.find(Team.class, 1L);
            return initialized(others);
        });
    }

    @Test
    void aHitInitializesTheCollectionsOfItsBatchOrSubselect() {
        assertHitIsAsWithoutCache(session -> initializeFirst(collections(session, team -> team.colors)));
        assertHitIsAsWithoutCache(session -> initializeFirst(collections(session, team -> team.songs)));
    }

    @Test
    void aHitHasTheLockModeOfARowThatWasRead() {
        assertHitIsAsWithoutCache(session -> session.getCurrentLockMode(session.find(Team.class, 1L)));
    }

    @Test
    void aLazyAttributeStaysLazy() {
        assertHitIsAsWithoutCache(session -> Hibernate.isPropertyInitialized(session.find(enhancedMemo, 1L), "text"));
    }

    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative to bySimpleNaturalId
    void aFilterHidesTheReferenceToACachedNaturalId() {
        Function<Session, Boolean> isFound =
                session -> session.bySimpleNaturalId(Team.class).getReference("team1") != null;
        assertHitIsAsWithoutCache(isFound);
        Function<Session, Boolean> filtered = session -> {
            session.enableFilter("none");
            return isFound.apply(session);
        };
        assertThat(cached.fromTransaction(filtered)).isEqualTo(plain.fromTransaction(filtered));
    }

    @Test
    void aProxyOfASuperclassDoesNotReachAnAttributeOfTheSubclassType() {
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
            cached.inTransaction(session -> session.find(Vehicle.class, 1L));
            return cached.getCache().contains(Vehicle.class, 1L)
                    && cached.getCache().contains(Driver.class, 1L);
        });
        cached.inTransaction(session -> {
            Taxi taxi = (Taxi) Hibernate.unproxy(session.getReference(Vehicle.class, 1L));
            assertThat(taxi.driver.taxi).isSameAs(taxi);
        });
    }
}
