package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.raft.store.CacheStore;
import java.sql.PreparedStatement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement that names its rows by a key outdates only the results that it can change, whether JDBC or Hibernate runs it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class KeyedStatementsContract extends TicketFixture {
    private static final String VIEW = "update ticket set views = views + 1 where id = ?";

    /** Returns the stores of the writer and the reader. */
    abstract List<CacheStore> start() throws Exception;

    abstract void stop() throws Exception;

    @BeforeAll
    void open() throws Exception {
        url = newH2Url();
        DatabaseServer.execute(url, TABLE);
        DatabaseServer.execute(url, INDEXES);
        List<CacheStore> stores = start();
        writer = open(stores.getFirst(), true, Map.of("hibernate.cache.concord.await-unlock", "true"));
        reader = open(stores.getLast(), false, Map.of());
        restoreRows();
        outdatedBy(() -> jdbc(VIEW, 1)); // from now on, the reader keeps the guards of its rows
    }

    @AfterAll
    void close() throws Exception {
        writer.close();
        reader.close();
        stop();
    }

    @BeforeEach
    void reset() {
        restoreRows();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            update ticket set views = views + 1 where id = 1        | project1 views1 popular id1
            update ticket set views = 7 where id in (2, 3)          | project1 project2 done1 views1 popular latest codeC
            update ticket set title = 'tiny' where id = 1           | project1 done1 popular id1
            update ticket set status = 'DONE' where id = 4          | project2 latest done
            update ticket set views = 7 where project = 2           | project2 popular latest id1 id5 codeC
            update ticket set project = 3 where project = 2         | project2 count2 popular latest id1 id5 codeC
            update ticket set project = 2 where id = 1              | project1 count1 project2 count2 done1 views1 popular id1
            delete from ticket where id = 4 and project = 2         | project2 count2 popular latest codeC done high
            (5, 1, 'OPEN', 1, 'e', 't')                             | project1 count1 done1 views1 popular latest id5 high
            (6, null, 'DONE', 0, 'C', 't')                          | popular latest codeC done
            """)
    void aStatementOutdatesOnlyWhatItCanChange(String sql, String outdated) {
        assertThat(outdatedBy(() -> jdbc(sql.startsWith("(") ? INSERT + sql : sql)))
                .containsExactlyInAnyOrder(outdated.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hql", "criteria", "native", "declared", "work", "stateless"})
    void aCounterSparesTheListsWithoutItsRow(String form) {
        assertThat(outdatedBy(() -> {
                    if (form.equals("stateless")) {
                        writer.inStatelessTransaction(session -> session.createMutationQuery(
                                        "update Ticket set views = views + 1 where id = 1")
                                .executeUpdate());
                    } else {
                        writer.inTransaction(session -> countView(session, form));
                    }
                }))
                .contains("project1", "views1", "popular", "id1")
                .hasSize(form.equals("stateless") ? selects.size() : 4);
    }

    private static void countView(Session session, String form) {
        switch (form) {
            case "hql" ->
                session.createMutationQuery("update Ticket t set t.views = t.views + 1 where t.id = :id")
                        .setParameter("id", 1L)
                        .executeUpdate();
            case "criteria" -> {
                var builder = session.getCriteriaBuilder();
                var update = builder.createCriteriaUpdate(Ticket.class);
                update.where(builder.equal(update.from(Ticket.class).get("id"), 1L));
                update.set("views", 7);
                session.createMutationQuery(update).executeUpdate();
            }
            case "native" ->
                session.createNativeMutationQuery(VIEW).setParameter(1, 1L).executeUpdate();
            case "declared" ->
                session.createNativeQuery(VIEW, Object.class)
                        .addSynchronizedEntityClass(Ticket.class)
                        .setParameter(1, 1L)
                        .executeUpdate();
            default -> session.doWork(connection -> execute(connection, VIEW, 1L));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update ticket set id = 5 where id = 1",
                "update ticket set project = project + 1, views = 3 where title like 't%'",
                "update ticket set views = 3 where id = 1 or project = 2",
                "update ticket set project = 1 where project = 2.0",
                "update ticket set code = concat('c', '') where code = 'a'",
                "merge into ticket key (id) values (3, 1, 'DONE', 1, 'x', 't', 9, 0)",
                "insert into ticket select id + 4, project, status, urgency, code, title, 9, 0 from ticket",
                "insert into ticket (id, project) values (5, 0 + 1)",
                "delete from ticket where code = 'c'; update ticket set views = 1 where id = 1",
                "truncate table ticket"
            })
    void aStatementWithUnknownValuesLeavesNothingStale(String sql) {
        assertThat(outdatedBy(() -> jdbc(sql))).isNotEmpty();
    }

    @Test
    void aBatchLocksTheGuardsOfAllItsRows() {
        assertThat(outdatedBy(() -> countViews(Stream.of(1, 4))))
                .containsExactlyInAnyOrder("project1", "project2", "views1", "popular", "latest", "id1");
    }

    @Test
    void aLargeBatchLocksTheQuerySpace() {
        assertThat(outdatedBy(() -> countViews(Stream.iterate(2_000, id -> id > 0, id -> id - 1))))
                .hasSize(selects.size());
    }

    private void countViews(Stream<Integer> ids) {
        jdbc(connection -> {
            connection.setAutoCommit(false);
            try (PreparedStatement statement = connection.prepareStatement(VIEW)) {
                for (int id : ids.toList()) {
                    statement.setInt(1, id);
                    statement.addBatch();
                }
                statement.executeBatch();
            }
            connection.commit();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"hql", "work"})
    void aTransactionSeesItsOwnStatementAndCachesNothingOfIt(String form) {
        outdatedBy(() -> {
            awaitHits(writer);
            try (Session session = writer.openSession()) {
                session.beginTransaction();
                countView(session, form);
                assertThat(answer(session, selects.get("views1"), true)).isEqualTo("[1]");
                session.getTransaction().rollback();
            }
        });
    }

    /** No statement raises the version, so the session's update restores the row's old project and views. */
    @ParameterizedTest
    @ValueSource(
            strings = {"project = 2 where id = 1", "project = 2 where code = 'a'", "views = 9 where id = 1", "views = 9"
            })
    void anEntityWithStaleStateUndoesAStatement(String change) {
        try (Session session = writer.openSession()) {
            session.beginTransaction();
            Ticket ticket = session.find(Ticket.class, 1L);
            outdatedBy(() -> jdbc("update ticket set " + change));
            ticket.title = "new";
            assertThat(outdatedBy(() -> session.getTransaction().commit())).contains("views1");
        }
    }

    @Test
    void anEntityWriteAfterACounterStillSparesOtherProjects() {
        outdatedBy(() -> jdbc(VIEW, 1));

        assertThat(outdatedBy(() -> writer.inTransaction(session -> session.find(Ticket.class, 1L).title = "new")))
                .doesNotContain("project2", "count1", "count2");
    }
}
