package io.concordcache.hibernate.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import jakarta.persistence.LockModeType;
import java.time.Duration;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement changes a row and keeps its version, while another session has loaded that row and then writes it. */
@Tag("each-version")
@Tag("slow")
class UnchangedVersionTest extends TicketFixture {
    private void meanwhile(String sql) {
        reader.inTransaction(session -> session.createNativeMutationQuery(sql).executeUpdate());
        awaitHits();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDynamicUpdateKeepsTheCounter(boolean isHql) {
        String increment = "update Article set views = views + 1 where id = 1";
        writer.inTransaction(session -> {
            Article article = session.find(Article.class, 1L);
            reader.inTransaction(
                    other -> (isHql ? other.createMutationQuery(increment) : other.createNativeMutationQuery(increment))
                            .executeUpdate());
            article.title = "z";
        });

        assertNoNodeIsStale();
    }

    @Test
    void anUpdateOfOnlyTheVersionKeepsTheCounter() {
        writer.inTransaction(session -> {
            Ticket ticket = session.find(Ticket.class, 1L);
            meanwhile("update Ticket set views = 7 where id = 1");
            ticket.tags.add("urgent");
        });

        assertNoNodeIsStale();
    }

    @Test
    void aForcedIncrementKeepsTheCounter() {
        writer.inTransaction(session -> {
            Ticket ticket = session.find(Ticket.class, 1L);
            meanwhile("update Ticket set views = 7 where id = 1");
            session.lock(ticket, LockModeType.PESSIMISTIC_FORCE_INCREMENT);
        });

        assertNoNodeIsStale();
    }

    @Test
    void anEditMovesTheRowBack() {
        // On a client, this stores the guard from which later edits learn that no SQL has intervened.
        writer.inTransaction(session -> session.find(Ticket.class, 1L).title = "y");
        awaitHits();
        writer.inTransaction(session -> {
            Ticket ticket = session.find(Ticket.class, 1L);
            meanwhile("update Ticket set desk_id = 2 where id = 1");
            ticket.title = "z";
        });

        assertNoNodeIsStale();
    }

    @Test
    void aDeleteFindsTheOwnerThatOnlySqlCanChange() {
        writer.inTransaction(session -> {
            Note note = session.find(Note.class, 1L);
            meanwhile("update Note set desk_id = 2 where id = 1");
            session.remove(note);
        });

        assertNoNodeIsStale();
    }

    @Test
    void anEditRestoresTheNaturalId() {
        writer.inTransaction(session -> {
            Ticket ticket = session.find(Ticket.class, 1L);
            meanwhile("update Ticket set code = 'c' where id = 1");
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() ->
                            Databases.selects(reader, () -> reader.inSession(other -> loadByCode(other, "c"))) == 0);
            ticket.title = "z";
        });

        assertThat(reader.<Long>fromSession(session -> idOf(session, "c"))).isNull();
        assertThat(reader.<Long>fromSession(session -> idOf(session, "a"))).isOne();
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 has no alternative
    private static void loadByCode(Session session, String code) {
        assertThat(session.bySimpleNaturalId(Ticket.class).load(code)).isNotNull();
    }

    @Test
    void anEditWithoutAConflictKeepsTheOtherHits() {
        writer.inTransaction(session -> session.find(Ticket.class, 1L).title = "z");

        assertThat(Databases.selects(writer, () -> writer.inSession(session -> session.find(Ticket.class, 1L))))
                .isZero();

        assertThat(misses()).isSubsetOf("views");
    }
}
