package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.database.SchemaEntities.Folder;
import io.concordcache.hibernate.database.SchemaEntities.Note;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.log.LogLines;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class MySqlSchemaTest extends MariaDbSchemaTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }

    @Override
    void grantDataAccess() {
        admin("grant select, insert, update, delete, trigger on * to clerk");
    }

    @Override
    String collationWithoutPadding() {
        return "utf8mb4_0900_bin";
    }

    @Test
    void aCaseSensitiveCollationIgnoresControlCharacters() {
        checkSpellings("varchar(9) collate utf8mb4_0900_as_cs", "a\1", true);
    }

    @Test
    void aHiddenTriggerMayWriteAnotherTable() {
        admin(
                NOTE,
                FOLDER,
                "insert into folder values (1)",
                "create trigger audit after insert on note for each row delete from folder",
                "revoke trigger on * from clerk");
        open(Note.class, Folder.class);
        assertThat(find(Folder.class, 1L)).isNotNull();

        insert();

        assertThat(find(Folder.class, 1L)).isNull();
    }

    @Test
    void hiddenTriggersAreAssumedUntilARoleShowsThem() {
        admin(NOTE, "revoke trigger on * from clerk");
        try (LogLines log = new LogLines("io.concordcache")) {
            open(Note.class);
            assertThat(insert()).isFalse();
            assertThat(log.all())
                    .filteredOn(line -> line.contains("GRANT TRIGGER"))
                    .hasSize(1);
        }

        open(Map.of("hibernate.cache.concord.hidden-triggers", "ignore"), Note.class);
        assertThat(update("c")).isTrue();

        admin(
                "create role viewer",
                "grant trigger on note to viewer",
                "grant viewer to clerk",
                "set default role all to clerk");
        open(Note.class);
        assertThat(update("b")).isTrue();
    }
}
