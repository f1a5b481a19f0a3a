package io.concordcache.hibernate.roundtrip;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.differential.EhcacheLoader;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import jakarta.persistence.Cacheable;
import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.JoinTable;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.BatchSize;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Fetch;
import org.hibernate.annotations.FetchMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the SQL and the requests for owners whose eager associations Hibernate loads with statements of their own.
 *
 * <p>It compares eager subselect fetching and batch fetching with Ehcache.
 */
@Tag("slow")
@WithoutReadTimeout
class SeparateFetchTest {
    private static final List<Long> IDS = List.of(1L, 2L, 3L, 4L);
    private static final Class<?>[] ENTITIES = {
        Plain.class,
        Other.class,
        Cached.class,
        Subselects.class,
        Batches.class,
        Selects.class,
        UncachedElements.class,
        TwoTargets.class,
        OneTargetThrice.class,
        Nested.class,
        JoinedParent.class,
        LazyParent.class,
        AllCached.class
    };
    private static final List<Class<?>> OWNERS = List.of(ENTITIES).subList(3, ENTITIES.length);
    private static final Map<String, String> NO_CACHE =
            Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false");

    private final Databases database = new Databases();

    @MappedSuperclass
    static class Row {
        @Id
        @GeneratedValue
        long id;
    }

    @Entity(name = "Plain")
    @BatchSize(size = 16)
    static class Plain extends Row {}

    @Entity(name = "Other")
    static class Other extends Row {}

    @Entity(name = "Cached")
    @Cacheable
    @BatchSize(size = 16)
    static class Cached extends Row {}

    @Entity(name = "Subselects")
    @Cacheable
    static class Subselects extends Row {
        @ElementCollection(fetch = FetchType.EAGER)
        @Fetch(FetchMode.SUBSELECT)
        Set<String> tags = new HashSet<>(Set.of("a", "b"));

        @ElementCollection(fetch = FetchType.EAGER)
        @Fetch(FetchMode.SUBSELECT)
        Set<String> notes = new HashSet<>(Set.of("a", "b"));
    }

    @Entity(name = "Batches")
    @Cacheable
    @BatchSize(size = 16)
    static class Batches extends Row {
        @ElementCollection(fetch = FetchType.EAGER)
        @Fetch(FetchMode.SELECT)
        @BatchSize(size = 16)
        Set<String> tags = new HashSet<>(Set.of("a", "b"));

        @ElementCollection(fetch = FetchType.EAGER)
        @Fetch(FetchMode.SELECT)
        @BatchSize(size = 16)
        Set<String> notes = new HashSet<>(Set.of("a", "b"));
    }

    @Entity(name = "Selects")
    @Cacheable
    static class Selects extends Row {
        @ElementCollection(fetch = FetchType.EAGER)
        @Fetch(FetchMode.SELECT)
        Set<String> tags = new HashSet<>(Set.of("a", "b"));

        @ElementCollection(fetch = FetchType.EAGER)
        @Fetch(FetchMode.SELECT)
        Set<String> notes = new HashSet<>(Set.of("a", "b"));
    }

    @Entity(name = "UncachedElements")
    @Cacheable
    static class UncachedElements extends Row {
        @OneToMany(fetch = FetchType.EAGER, cascade = CascadeType.PERSIST)
        @JoinTable(name = "plains")
        @Fetch(FetchMode.SUBSELECT)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Plain> plains = new HashSet<>(Set.of(new Plain(), new Plain(), new Plain()));
    }

    @Entity(name = "TwoTargets")
    @Cacheable
    static class TwoTargets extends Row {
        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Plain plain = new Plain();

        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Other other = new Other();
    }

    @Entity(name = "OneTargetThrice")
    @Cacheable
    static class OneTargetThrice extends Row {
        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Plain a = new Plain();

        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Plain b = new Plain();

        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Plain c = new Plain();
    }

    @Entity(name = "Nested")
    @Cacheable
    static class Nested extends Row {
        @OneToMany(fetch = FetchType.EAGER, cascade = CascadeType.PERSIST)
        @JoinTable(name = "children")
        @Fetch(FetchMode.SUBSELECT)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Batches> children = new HashSet<>(Set.of(new Batches(), new Batches(), new Batches()));
    }

    @Entity(name = "AllCached")
    @Cacheable
    static class AllCached extends Row {
        @OneToMany(fetch = FetchType.EAGER, cascade = CascadeType.PERSIST)
        @JoinTable(name = "parts")
        @Fetch(FetchMode.SUBSELECT)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Cached> parts = new HashSet<>(Set.of(new Cached(), new Cached(), new Cached()));

        @OneToMany(fetch = FetchType.EAGER, cascade = CascadeType.PERSIST)
        @JoinTable(name = "spares")
        @Fetch(FetchMode.SELECT)
        @BatchSize(size = 16)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Cached> spares = new HashSet<>(Set.of(new Cached(), new Cached(), new Cached()));

        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Cached a = new Cached();

        @ManyToOne(cascade = CascadeType.PERSIST)
        @Fetch(FetchMode.SELECT)
        Cached b = new Cached();
    }

    @Entity(name = "JoinedParent")
    @Cacheable
    static class JoinedParent extends Row {
        @OneToMany(fetch = FetchType.EAGER, cascade = CascadeType.PERSIST)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Subselects> children = new HashSet<>(Set.of(new Subselects(), new Subselects(), new Subselects()));
    }

    @Entity(name = "LazyParent")
    @Cacheable
    static class LazyParent extends Row {
        @OneToMany(cascade = CascadeType.PERSIST)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Batches> children = new HashSet<>(Set.of(new Batches(), new Batches(), new Batches()));
    }

    private enum Access {
        FIND,
        ONE_PROXY,
        MANY_PROXIES,
        FIND_MULTIPLE;

        @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no findMultiple
        void read(Session session, Class<?> type) {
            switch (this) {
                case FIND -> IDS.forEach(id -> show(session.find(type, id)));
                case ONE_PROXY -> IDS.forEach(id -> Hibernate.initialize(session.getReference(type, id)));
                case MANY_PROXIES ->
                    IDS.stream()
                            .map(id -> session.getReference(type, id))
                            .toList()
                            .forEach(Hibernate::initialize);
                case FIND_MULTIPLE ->
                    session.byMultipleIds(type)
                            .with(CacheMode.NORMAL)
                            .multiLoad(IDS)
                            .forEach(Access::show);
            }
        }

        private static void show(Object owner) {
            assertThat(owner).isNotNull();
            if (owner instanceof LazyParent parent) {
                Hibernate.initialize(parent.children);
            }
        }

        long warmStatements(SessionFactory factory, Class<?> type) {
            Runnable page = () -> factory.inTransaction(session -> read(session, type));
            page.run();
            RoundTripsTest.awaitLoads(factory);
            return Databases.selects(factory, page);
        }
    }

    private SessionFactory open(Map<String, ?> cache, Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>(cache);
        all.putAll(more);
        return database.open(all, ENTITIES);
    }

    private SessionFactory openConcord(Map<String, ?> more) {
        return open(Map.of("hibernate.cache.region.factory_class", "concord"), more);
    }

    private static void fill(SessionFactory factory) {
        factory.inTransaction(session -> IDS.forEach(id -> List.of(
                        new Subselects(),
                        new Batches(),
                        new Selects(),
                        new UncachedElements(),
                        new TwoTargets(),
                        new OneTargetThrice(),
                        new Nested(),
                        new JoinedParent(),
                        new LazyParent(),
                        new AllCached())
                .forEach(session::persist)));
    }

    @Test
    void ownersNeedNoMoreSqlThanWithEhcacheOrWithoutACache() throws Exception {
        compare(Map.of());
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"use_subselect_fetch, true", "default_batch_fetch_size, 16"})
    void globalFetchSettingsCostNoMoreSqlEither(String name, String value) throws Exception {
        compare(Map.of("hibernate." + name, value));
    }

    private void compare(Map<String, String> setting) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        try (EhcacheLoader loader = new EhcacheLoader();
                SessionFactory uncached = open(NO_CACHE, setting);
                SessionFactory ehcache = open(loader.settings(), setting);
                SessionFactory concord = openConcord(setting)) {
            fill(uncached);
            for (Class<?> owner : OWNERS) {
                for (Access access : Access.values()) {
                    long none = access.warmStatements(uncached, owner);
                    long other = access.warmStatements(ehcache, owner);
                    softly.assertThat(access.warmStatements(concord, owner))
                            .as("%s, %s: no cache %d, Ehcache %d", owner.getSimpleName(), access, none, other)
                            .isLessThanOrEqualTo(Math.min(none, other));
                }
            }
        }
        softly.assertAll();
    }

    @Test
    void ownersHitInAClusterAndAClientPrefetchesTheirAssociations() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(1);
                ClientStore store = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
                SessionFactory member = openConcord(Map.of("hibernate.cache.concord.store", cluster.store("m1")));
                SessionFactory client = openConcord(Map.of("hibernate.cache.concord.store", store))) {
            fill(member);
            RoundTripsTest.eventually(() -> {
                client.getCache().evictAllRegions();
                assertThat(Access.FIND.warmStatements(member, AllCached.class)).isZero();
                long before = RoundTripsTest.waits(client);
                assertThat(Databases.selects(
                                client,
                                () -> client.inTransaction(
                                        session -> Access.FIND_MULTIPLE.read(session, AllCached.class))))
                        .isZero();
                // The owners; then two regions of collections and the references; then the elements.
                assertThat(RoundTripsTest.waits(client) - before).isEqualTo(5);
            });
            for (SessionFactory factory : List.of(member, client)) {
                RoundTripsTest.eventually(() -> assertThat(Access.FIND.warmStatements(factory, Subselects.class))
                        .isEqualTo(2L * IDS.size()));
            }
        }
    }
}
