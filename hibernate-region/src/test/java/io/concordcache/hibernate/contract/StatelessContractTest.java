package io.concordcache.hibernate.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.contract.Model.Book;
import java.util.function.Consumer;
import org.hibernate.StatelessSession;
import org.hibernate.Version;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link StatelessSession}, which uses the cache since Hibernate 7. */
class StatelessContractTest extends Contract {
    @BeforeEach
    void fill() {
        assumeFalse(Version.getVersionString().startsWith("6."), "stateless sessions bypass the cache");
        write(session -> book(session, 1, null));
    }

    private void stateless(Consumer<StatelessSession> work) {
        factory.inStatelessTransaction(work::accept);
    }

    @Test
    void readsFromTheCache() {
        assertHits(() -> stateless(session ->
                assertThat(Stateless.get(session, Book.class, 1L).title).isEqualTo("title 1")));
    }

    @Test
    void committedChangesAreVisible() {
        stateless(session -> {
            Book book = Stateless.get(session, Book.class, 1L);
            book.title = "new";
            session.update(book);
        });
        assertThat(title(1)).isEqualTo("new");
        stateless(session -> session.delete(Stateless.get(session, Book.class, 1L)));
        read(session -> assertThat(session.find(Book.class, 1L)).isNull());
        stateless(session -> Stateless.insert(session, new Book(1, "again")));
        assertThat(title(1)).isEqualTo("again");
    }

    @Test
    void rolledBackChangesAreNotCached() {
        try (StatelessSession session = factory.openStatelessSession()) {
            session.beginTransaction();
            Book book = Stateless.get(session, Book.class, 1L);
            book.title = "never";
            session.update(book);
            session.getTransaction().rollback();
        }
        assertThat(title(1)).isEqualTo("title 1");
        assertThat(title(1)).isEqualTo("title 1");
    }
}
