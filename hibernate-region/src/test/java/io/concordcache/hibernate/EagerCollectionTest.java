package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.hibernate.CacheMode;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.Test;

/** Tests elements whose eager owner has an eager collection of them all. */
class EagerCollectionTest {
    private static final int SIZE = 200;

    @Entity(name = "Team")
    @Cacheable
    static class Team {
        @Id
        long id;

        @OneToMany(mappedBy = "team", fetch = FetchType.EAGER)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Player> players = new HashSet<>();
    }

    @Entity(name = "Player")
    @Cacheable
    static class Player {
        @Id
        long id;

        @ManyToOne
        Team team;
    }

    @Test
    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no findMultiple
    void theLookupsOfAMultipleFindGrowLinearly() {
        AtomicLong lookups = new AtomicLong();
        CacheStore store = new ForwardingStore(new LocalStore(System::currentTimeMillis)) {
            @Override
            void beforeCall() {
                lookups.incrementAndGet();
            }
        };
        List<Long> ids = LongStream.range(0, SIZE).boxed().toList();
        try (SessionFactory factory = new Databases()
                .open(
                        Map.of(
                                "hibernate.cache.region.factory_class",
                                "concord",
                                "hibernate.cache.concord.store",
                                store),
                        Team.class,
                        Player.class)) {
            factory.inTransaction(session -> {
                Team team = new Team();
                session.persist(team);
                for (long id : ids) {
                    Player player = new Player();
                    player.id = id;
                    player.team = team;
                    session.persist(player);
                }
            });
            factory.inTransaction(session -> session.find(Team.class, 0L));
            assertThat(Databases.selects(
                            factory, () -> factory.inTransaction(session -> session.find(Player.class, 0L))))
                    .isZero();
            ids.subList(SIZE - 4, SIZE).forEach(id -> factory.getCache().evict(Player.class, id));
            lookups.set(0);

            factory.inTransaction(session -> assertThat(session.byMultipleIds(Player.class)
                            .with(CacheMode.NORMAL)
                            .multiLoad(ids))
                    .hasSize(SIZE)
                    .allMatch(player -> player.team.players.size() == SIZE));

            assertThat(lookups).hasValueLessThan(10L * SIZE);
        }
    }
}
