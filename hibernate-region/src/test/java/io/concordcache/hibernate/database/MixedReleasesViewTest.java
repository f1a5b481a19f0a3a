package io.concordcache.hibernate.database;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_ONLY;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.View;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of the previous release shares the entries of a view with a node of this one. */
@Tag("system")
@Tag("long")
class MixedReleasesViewTest extends LibraryFixture {
    @Entity(name = "total")
    @View(query = "select shelf as id, sum(price) as price from book group by shelf")
    @Immutable
    @Cache(usage = READ_ONLY)
    static class Total {
        @Id
        long id;

        long price;
    }

    @Override
    Database database() {
        return null;
    }

    @Test
    void thePreviousReleaseSeesTheWritesOfThisOneAndSharesItsHits(@TempDir Path directory) throws Exception {
        try (Deployment deployment = new Deployment(Deployment.Layout.MIXED_RELEASES)) {
            List<SessionFactory> nodes = deployment.open(
                    Map.of("hibernate.connection.url", "jdbc:h2:" + directory.resolve("library")),
                    Book.class,
                    Total.class);
            try (SessionFactory current = nodes.get(0);
                    SessionFactory previous = nodes.get(1)) {
                writer = current;
                reader = previous;
                List<Function<Session, Object>> reads =
                        List.of(find(Total.class, 1, each -> each.price), query("select price from total"));
                write(session -> session.persist(new Book()));
                reads.forEach(read -> assertCaches(read, 4));

                write(session -> session.find(Book.class, 3L).price = 5);

                reads.forEach(read -> assertCaches(read, 5));
                reader = current;
                assertHit(reads.getFirst(), 5);
                assertCaches(reads.getLast(), 5); // the releases have different keys for a query
            }
        }
    }
}
