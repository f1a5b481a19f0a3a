package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.h2.api.Trigger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
public class H2GuardedTablesTest extends GuardedTablesContract {
    public static class MovesTickets implements Trigger {
        @Override
        public void fire(Connection connection, Object[] before, Object[] after) throws SQLException {
            execute(connection, "update ticket set project = 3");
        }
    }

    @Override
    String createDatabase() {
        return newH2Url();
    }

    @Test
    void aTriggerOnDeleteMayWriteAnyRow() {
        create(TABLE, "create trigger move after delete on ticket call '" + MovesTickets.class.getName() + "'");

        assertThat(outdatedByRemoval(1)).contains("count2");
    }

    @Test
    void aColumnIsSetOnUpdate() {
        create(TABLE.replace("views int default 0", "views int default 0 on update 5"));

        assertThat(outdatedBy("update ticket set title = 'new' where id = 1"))
                .contains("views1")
                .doesNotContain("count1");
    }

    @Test
    void aDefaultReplacesNull() {
        create(TABLE.replace("project int", "project int default 2 default on null"));

        assertThat(outdatedBy(INSERT + "(5, null, 'OPEN', 0, 'e', 't')")).contains("count2");
        assertThat(outdatedByEdit(1, ticket -> ticket.project = null)).contains("count2");
    }

    @Test
    void aCollationMayIgnorePunctuation() {
        DatabaseServer.execute(url, "set collation english strength primary");
        create(TABLE);

        assertThat(outdatedBy(INSERT + "(5, 1, 'OPEN', 0, '-c', 't')"))
                .contains("codeC")
                .doesNotContain("count2");
    }

    @Test
    void anEnumColumnTakesAnIndex() {
        create(TABLE.replace("status varchar(9)", "status " + enumType()));

        assertThat(outdatedBy(INSERT + "(5, 1, 2, 0, 'e', 't')")).contains("done");
        assertThat(outdatedBy(INSERT + "(6, 1, ' done', 0, 'e', 't')")).contains("done");
    }
}
