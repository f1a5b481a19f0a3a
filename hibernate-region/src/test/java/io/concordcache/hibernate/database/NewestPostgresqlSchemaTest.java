package io.concordcache.hibernate.database;

import io.concordcache.hibernate.database.SchemaEntities.Note;
import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class NewestPostgresqlSchemaTest extends PostgresqlSchemaTest {
    @Override
    Database database() {
        return Database.NEWEST_POSTGRESQL;
    }

    /** Before PostgreSQL 16, each member of a role can become it. */
    @Test
    void aMemberWithoutTheSetOptionCannotBecomeTheRole() {
        createRoles("alter table note owner to pool; grant guest to pool with set false");
        open(Note.class);

        assertNotesAreCached();
    }
}
