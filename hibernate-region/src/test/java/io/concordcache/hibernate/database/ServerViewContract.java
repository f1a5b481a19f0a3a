package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Offer;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import java.util.function.Function;
import org.hibernate.Session;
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
}
