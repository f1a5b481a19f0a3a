package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class PostgresqlGuardedTablesTest extends GuardedTablesContract {
    @Override
    String createDatabase() throws IOException {
        return SharedServers.takePostgresql().createDatabase();
    }

    @Override
    String enumType() {
        DatabaseServer.execute(url, "create type status as enum ('OPEN', 'DONE')");
        selects.put("done", new Select("select count(*) from Ticket where status = DONE")); // the driver binds text
        return "status";
    }

    private void createWithTrigger(String timing, String body) {
        create(
                TABLE,
                "create table audit (id bigint)",
                "create function react() returns trigger language plpgsql as $$begin " + body + "; end$$",
                "create trigger react " + timing + " on ticket for each row execute function react()");
    }

    @Test
    void aTriggerOnDeleteWritesOtherRows() {
        createWithTrigger("after delete", "update ticket set project = project + 1; return null");

        assertThat(outdatedByRemoval(1)).contains("count2");
        assertThat(outdatedBy("delete from ticket where id = 3 and project = 3"))
                .contains("count1");
    }

    @Test
    void anAuditTrailCostsNoHits() {
        createWithTrigger("after update or delete", "insert into audit values (old.id); return null");

        assertThat(outdatedByRemoval(1)).doesNotContain("count2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "new.project := 2; new.views := 5; return new",
                "new := jsonb_populate_record(new, '{\"project\": 2}'); return new"
            })
    void aTriggerSetsColumns(String body) {
        createWithTrigger("before update", body);

        assertThat(outdatedByEdit(1, ticket -> ticket.title = "new")).contains("count1", "count2");
        assertThat(outdatedBy("update ticket set title = 'new' where id = 2 and project = 1"))
                .contains("count1", "count2");
    }

    @Test
    void aRuleWritesOtherRows() {
        create(
                TABLE,
                "create rule move as on delete to ticket do also update ticket set project = 3 where id = old.id + 2");

        assertThat(outdatedByRemoval(1)).contains("count2");
    }

    @Test
    void aGeneratedColumnFollowsItsSource() {
        create(TABLE.replace("views int default 0", "views int generated always as (length(title)) stored"));

        assertThat(outdatedBy("update ticket set title = 'longer' where id = 1"))
                .contains("views1")
                .doesNotContain("count1");
    }

    @Test
    void aPartitionHasTheRowsOfItsTable() {
        DatabaseServer.execute(
                url, TABLE + " partition by range (id)", "create table early partition of ticket default");
        create("select 1");

        assertThat(outdatedBy("update early set project = 2 where id = 1")).contains("count1", "count2");
    }
}
