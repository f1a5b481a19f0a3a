package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class MariaDbGuardedTablesTest extends GuardedTablesContract {
    private DatabaseServer server;

    Database database() {
        return Database.MARIADB;
    }

    @Override
    String createDatabase() throws IOException {
        server = SharedServers.take(database());
        return server.createDatabase();
    }

    @Override
    String adminUrl() {
        return server.adminUrl(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            default                    | c | Ç    | true
            collate utf8mb4_general_ci | c | 'C ' | true
            collate utf8mb4_unicode_ci | ss | ß   | true
            collate utf8mb4_roman_ci   | i | j    | false
            """)
    void textThatTheCollationEquatesIsOneKey(String collation, String asked, String stored, boolean isKey) {
        create(TABLE.replace("code varchar(9)", "code varchar(9) " + collation.replace("default", "")));
        selects.put("code", new Select("select count(*) from Ticket where code = ?1", asked));

        assertThat(outdatedBy(INSERT + "(5, 1, 'OPEN', 0, 'e', 't')").contains("code"))
                .isNotEqualTo(isKey);
        assertThat(outdatedBy(INSERT + "(6, 1, 'OPEN', 0, ?, 't')", stored)).contains("code");
        assertThat(outdatedByRemoval(6)).contains("code");
        assertThat(outdatedByEdit(1, ticket -> ticket.code = stored)).contains("code");
        assertThat(outdatedBy("delete from ticket where code = ?", stored)).contains("code");
    }

    @Test
    void theServerConvertsValues() {
        create(TABLE.replace("id bigint", "id bigint auto_increment")
                .replace("project int", "project tinyint not null")
                .replace("status varchar(9)", "status " + enumType()));
        selects.put("last", new Select("select count(*) from Ticket where project = 127"));
        selects.put("none", new Select("select count(*) from Ticket where project = 0"));
        selects.put("cut", new Select("select count(*) from Ticket where code = 'abcdefghi'"));
        String lenient = INSERT.replace("insert", "insert ignore");

        assertThat(outdatedBy(INSERT + "(0, '1', '2', 0, 'e', 't')"))
                .contains("id5", "count1", "done")
                .doesNotContain("count2");
        assertThat(outdatedBy(lenient + "(6, 300, 2, 0, 'abcdefghij', 't')")).contains("last", "cut", "done");
        assertThat(outdatedBy(lenient + "(7, null, 'OPEN', 0, 'f', 't')")).contains("none");
        assertThat(outdatedBy("update ignore ticket set views = 1 where code = 0"))
                .contains("codeC");
    }

    @Test
    void anUpsertChangesTheRowOfAnotherKey() {
        create(TABLE, "create unique index one_code on ticket (code)");

        assertThat(outdatedBy(INSERT + "(5, 1, 'OPEN', 0, 'c', 't') on duplicate key update project = 1"))
                .contains("count2");
        assertThat(outdatedBy(INSERT.replace("insert", "replace") + "(6, 1, 'OPEN', 0, 'd', 't')"))
                .contains("count2");
    }

    @Test
    void aTriggerSetsAColumn() {
        create(TABLE, "create trigger react before update on ticket for each row set new.project = 2");

        assertThat(outdatedByEdit(1, ticket -> ticket.title = "new"))
                .contains("count1", "count2")
                .doesNotContain("high");
    }
}
