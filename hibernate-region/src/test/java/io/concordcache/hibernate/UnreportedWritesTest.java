package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regressions that the differential test finds only with rare seeds, or not at all. */
@Tag("each-version")
@Tag("slow")
class UnreportedWritesTest {
    @Entity(name = "Team")
    static class Team {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @OneToMany(mappedBy = "team")
        @org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Player> players = new HashSet<>();
    }

    @Entity(name = "Player")
    static class Player {
        @Id
        long id;

        String name;

        @ManyToOne
        Team team;
    }

    @Entity(name = "League")
    @org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class League {
        @Id
        long id;

        @ElementCollection
        Set<String> sponsors = new HashSet<>();

        @Formula("(select count(*) from League_sponsors)")
        int sponsorCount;
    }

    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final Databases database = new Databases();

    private SessionFactory open(Class<?>... entities) {
        return database.open(
                Map.of("hibernate.cache.concord.store", store, "hibernate.cache.use_query_cache", "false"), entities);
    }

    private static Player playerOfANewTeam(SessionFactory factory) {
        Player player = new Player();
        player.team = new Team();
        factory.inTransaction(session -> session.persist(player.team));
        return player;
    }

    @Test
    void aForcedVersionIncrementInvalidatesTheEntity() {
        try (SessionFactory factory = open(VersionedItem.class)) {
            factory.inTransaction(session -> {
                VersionedItem item = new VersionedItem(1, "one");
                session.persist(item);
                session.flush();
                session.clear();
                session.lock(session.find(VersionedItem.class, item.id), LockMode.PESSIMISTIC_FORCE_INCREMENT);
            });

            factory.inSession(session ->
                    assertThat(session.find(VersionedItem.class, 1L).version).isOne());
        }
    }

    private static int size(SessionFactory factory, long team) {
        return factory.fromSession(
                session -> session.find(Team.class, team).players.size());
    }

    @Test
    void anUnversionedUpdateThatUndoesAConcurrentMoveInvalidatesBothCollections() {
        try (SessionFactory factory = open(Team.class, Player.class)) {
            Player player = playerOfANewTeam(factory);
            factory.inTransaction(session -> List.of(player, new Team()).forEach(session::persist));

            factory.inTransaction(slow -> {
                slow.find(Player.class, 0L).name = "renamed";
                factory.inTransaction(fast -> fast.find(Player.class, 0L).team = fast.find(Team.class, 2L));
                assertThat(List.of(size(factory, 1), size(factory, 2))).containsExactly(0, 1);
            });

            assertThat(List.of(size(factory, 1), size(factory, 2))).containsExactly(1, 0);
        }
    }

    /** Hibernate 8 has two flush implementations; older versions ignore the setting. */
    @ParameterizedTest
    @ValueSource(strings = {"graph", "legacy"})
    void aFlushWithoutATransactionInvalidatesItsDependentsAndUnlocksThem(String queue) {
        Map<String, Object> settings = Map.of(
                "hibernate.cache.concord.store",
                store,
                "hibernate.cache.use_query_cache",
                "false",
                "hibernate.connection.autocommit",
                "true",
                "hibernate.allow_update_outside_transaction",
                "true",
                "hibernate.flush.queue.type",
                queue);
        try (SessionFactory factory = database.open(settings, Team.class, Player.class, League.class);
                Session writer = factory.openSession()) {
            Player player = playerOfANewTeam(factory);
            factory.inTransaction(session -> session.persist(new League()));
            Supplier<List<Integer>> counts = () -> List.of(
                    size(factory, 1), factory.fromSession(session -> session.find(League.class, 0L).sponsorCount));
            assertCached(factory, counts, 0, 0);

            writer.persist(player);
            writer.find(League.class, 0L).sponsors.add("bank");
            writer.flush();
            assertCached(factory, counts, 1, 1);

            writer.remove(player);
            writer.flush();
            assertCached(factory, counts, 0, 1);
        }
    }

    private static void assertCached(SessionFactory factory, Supplier<List<Integer>> counts, Integer... expected) {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30)).until(() -> {
            assertThat(counts.get()).containsExactly(expected);
            return factory.getCache().containsEntity(League.class, 0L)
                    && factory.getCache().containsCollection(Team.class.getName() + ".players", 1L);
        });
    }

    @Test
    void aBatchedInsertWithoutATransactionRunsBeforeItsUnlock() {
        try (SessionFactory factory = database.open(
                        Map.of("hibernate.cache.concord.store", store, "hibernate.connection.autocommit", "true"),
                        Team.class,
                        Player.class);
                StatelessSession session = factory.openStatelessSession()) {
            session.setJdbcBatchSize(10);
            Stateless.insert(session, playerOfANewTeam(factory));
            size(factory, 1);

            ((SharedSessionContractImplementor) session).getJdbcCoordinator().executeBatch();

            assertThat(size(factory, 1)).isOne();
        }
    }

    @Test
    void aStatelessSessionDoesNotCacheItsUncommittedInsert() {
        try (SessionFactory factory = open(Item.class);
                StatelessSession session = factory.openStatelessSession()) {
            session.beginTransaction();
            Stateless.insert(session, new Item(1, "uncommitted"));
            assertThat(Stateless.get(session, Item.class, 1L)).isNotNull();
            session.getTransaction().rollback();

            factory.inSession(other -> assertThat(other.find(Item.class, 1L)).isNull());
        }
    }

    @Test
    void aStatelessSessionWithoutATransactionInvalidatesAfterItsFirstLockHasExpired() {
        try (SessionFactory factory = database.open(
                        Map.of(
                                "hibernate.cache.concord.store",
                                store,
                                "hibernate.connection.autocommit",
                                "true",
                                "hibernate.cache.concord.lock-timeout",
                                "1s"),
                        Item.class);
                StatelessSession writer = factory.openStatelessSession()) {
            Supplier<String> query = () ->
                    factory.fromSession(session -> session.createSelectionQuery("select name from Item", String.class)
                            .setCacheable(true)
                            .getSingleResult());
            Stateless.insert(writer, new Item(1, "first"));
            writer.update(new Item(1, "second"));
            await().until(() ->
                    Databases.selects(factory, () -> assertThat(query.get()).isEqualTo("second")) == 0);

            writer.update(new Item(1, "third"));

            assertThat(query.get()).isEqualTo("third");
        }
    }

    @Test
    void anUpdateThatTheDatabaseCascadesInvalidatesTheChild() {
        try (SessionFactory setup = open(Item.class, VersionedItem.class)) {
            setup.inTransaction(session -> session.createNativeMutationQuery(
                            "alter table Item add unique (name); alter table VersionedItem add foreign key (name) references Item (name) on update cascade")
                    .executeUpdate());
        }
        try (SessionFactory factory = open(Item.class, VersionedItem.class)) {
            factory.inTransaction(session ->
                    List.of(new Item(1, "old"), new VersionedItem(1, "old")).forEach(session::persist));
            assertThat(factory.getCache().contains(VersionedItem.class, 1L)).isTrue();

            factory.inTransaction(session -> session.find(Item.class, 1L).name = "new");

            factory.inSession(session ->
                    assertThat(session.find(VersionedItem.class, 1L).name).isEqualTo("new"));
        }
    }
}
