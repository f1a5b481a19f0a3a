package io.concordcache.hibernate.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.Version;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Hibernate 8 reports a write before it binds its parameters, so the guards come from a state that does not show all columns and values. */
@Tag("slow")
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class PlannedGuardsTest {
    @Embeddable
    static class Pet {
        String name = "Rex";
    }

    @Entity(name = "Keeper")
    static class Keeper {
        @Id
        long id = 1;

        @JdbcTypeCode(SqlTypes.JSON)
        Pet pet;
    }

    @Entity(name = "Post")
    static class Post {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;

        @ManyToOne
        Post parent;
    }

    @Test
    void anUpdateOutdatesTheColumnOfAJsonEmbeddable() {
        if (Version.getVersionString().startsWith("6.")) {
            return; // it has no JSON embeddables on H2
        }
        String withPets = "select k.id from Keeper k where k.pet is not null";
        try (SessionFactory factory = new Databases().open(Map.of(), Keeper.class)) {
            factory.inTransaction(session -> session.persist(new Keeper()));
            awaitHit(factory, withPets);

            factory.inTransaction(session -> session.find(Keeper.class, 1L).pet = new Pet());

            assertThat(cached(factory, withPets)).containsExactly(1L);
        }
    }

    @Test
    void delayedInsertsOutdateTheIdentifiersThatTheDatabaseChooses() {
        String second = "select p.id from Post p where p.id = 2";
        String replies = "select p.id from Post p where p.parent.id = 1";
        try (SessionFactory factory = new Databases().open(Map.of(), Post.class)) {
            awaitHit(factory, second);
            awaitHit(factory, replies);

            factory.inSession(session -> {
                Post reply = new Post();
                reply.parent = new Post();
                session.persist(reply.parent);
                session.persist(reply);
                session.beginTransaction().commit();
            });

            assertThat(List.of(cached(factory, second), cached(factory, replies)))
                    .containsOnly(List.of(2L));
        }
    }

    private static void awaitHit(SessionFactory factory, String hql) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Databases.selects(factory, () -> cached(factory, hql)) == 0);
    }

    private static List<Long> cached(SessionFactory factory, String hql) {
        return factory.fromTransaction(session ->
                session.createSelectionQuery(hql, Long.class).setCacheable(true).getResultList());
    }
}
