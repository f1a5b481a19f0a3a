package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Offer;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adds the writes through views, which H2 lacks. */
@Tag("system")
abstract class ServerViewContract extends ViewContract {
    @Test
    void aWriteThroughAViewKeepsTheViewsOtherEntries() {
        Function<Session, Object> second = find(Offer.class, 2, each -> each.amount);
        Function<Session, Object> visits = find(Visitor.class, 1, each -> each.visits);
        assertCaches(second, 2);
        assertCaches(visits, 0);

        write(session -> session.find(Offer.class, 1L).amount = 5);

        assertHit(second, 2);
        assertHit(visits, 0);
    }

    @Test
    void aDeleteThroughAViewCascades() {
        assertCaches(BOOK, 1);
        assertCaches(REVIEWS, 1);

        write(session -> session.remove(session.find(Offer.class, 1L)));

        assertThat(reader.<Book>fromTransaction(session -> session.find(Book.class, 1L)))
                .isNull();
        assertThat(reader.<Object>fromTransaction(REVIEWS::apply)).isNull();
    }

    @Entity(name = "resale")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Resale {
        @Id
        long id;

        int amount;
    }

    @Test
    void aWriteThroughAViewOfAViewOfOneTableKeepsTheOtherEntries() {
        sql("create view resale as select * from offer");
        open(Map.of(), Resale.class);
        Function<Session, Object> second = find(Resale.class, 2, each -> each.amount);
        assertCaches(second, 2);

        write(session -> session.find(Resale.class, 1L).amount = 5);

        assertHit(second, 2);
    }
}
