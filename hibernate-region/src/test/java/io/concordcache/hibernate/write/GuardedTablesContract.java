package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.raft.local.LocalStore;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Guards follow what each database finds equal, and what it changes of its own accord. */
abstract class GuardedTablesContract extends TicketFixture {
    private final LocalStore store = new LocalStore(System::currentTimeMillis);

    abstract String createDatabase() throws Exception;

    /** Returns a type for the status that has its labels. */
    String enumType() {
        return "enum('OPEN', 'DONE')";
    }

    String adminUrl() {
        return url;
    }

    @BeforeEach
    void connect() throws Exception {
        url = createDatabase();
    }

    @AfterEach
    void close() {
        if (writer != null) {
            writer.close();
        }
        store.close();
    }

    void create(String table, String... more) {
        DatabaseServer.execute(url, table);
        DatabaseServer.execute(url, INDEXES);
        DatabaseServer.execute(url, ROWS);
        DatabaseServer.execute(adminUrl(), more);
        writer = open(store, true, Map.of());
        reader = writer;
    }

    List<String> outdatedBy(String sql, Object... parameters) {
        return outdatedBy(() -> jdbc(sql, parameters));
    }

    List<String> outdatedByEdit(long id, Consumer<Ticket> edit) {
        return outdatedBy(() -> writer.inTransaction(session -> edit.accept(session.find(Ticket.class, id))));
    }

    List<String> outdatedByRemoval(long id) {
        return outdatedBy(() -> writer.inTransaction(session -> session.remove(session.find(Ticket.class, id))));
    }

    @Test
    void enumsAreKeys() {
        create(TABLE.replace("status varchar(9)", "status " + enumType()));

        assertThat(outdatedBy(INSERT + "(5, 1, 'OPEN', 0, 'e', 't')")).doesNotContain("done", "high", "codeC");
        assertThat(outdatedBy(INSERT + "(6, 1, 'DONE', 0, 'f', 't')"))
                .contains("done")
                .doesNotContain("high");
        assertThat(outdatedByRemoval(5)).doesNotContain("done", "high");
        assertThat(outdatedByRemoval(2)).contains("done", "high");
        assertThat(outdatedBy(() ->
                        writer.inTransaction(session -> session.createMutationQuery("delete Ticket where urgency = ?1")
                                .setParameter(1, Urgency.LOW)
                                .executeUpdate())))
                .contains("done")
                .doesNotContain("high");
    }

    @Test
    void aCascadeReachesOtherRows() {
        create(
                TABLE,
                "alter table ticket add parent bigint",
                "alter table ticket add foreign key (parent) references ticket (id) on delete cascade",
                "update ticket set parent = id - 2 where id > 2");

        assertThat(outdatedByEdit(1, ticket -> ticket.views++)).doesNotContain("count2");
        assertThat(outdatedByRemoval(1)).contains("count2");
        assertThat(outdatedBy("delete from ticket where id = 2 and project = 1"))
                .contains("count2");
    }

    @Test
    void aViewWritesItsTable() {
        create(TABLE);
        jdbc("create view open_ticket as select id, project from ticket");
        if (!url.startsWith("jdbc:h2")) { // whose views cannot be written
            assertThat(outdatedBy("update open_ticket set project = 2 where id = 1"))
                    .contains("count1");
        }

        assertThat(outdatedBy(INSERT + "(5, 1, 'OPEN', 0, 'e', 't')")).doesNotContain("count2");
    }
}
