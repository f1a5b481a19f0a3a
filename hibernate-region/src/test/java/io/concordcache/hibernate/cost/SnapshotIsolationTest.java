package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.log.LogLines;
import jakarta.persistence.Entity;
import jakarta.persistence.Version;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MariaDB cannot detect a lost update whose read was a hit, so startup announces a select for each transaction. */
@Tag("system")
class SnapshotIsolationTest extends FamilyFixture {
    @Entity(name = "Plain")
    static class Plain extends Row {}

    @Entity(name = "Versioned")
    static class Versioned extends Row {
        @Version
        int version;
    }

    @ParameterizedTest
    @CsvSource({"ON, 1", "OFF, 0"})
    void startupNamesTheMutableEntities(String value, int warnings) throws IOException {
        url = SharedServers.take(Database.MARIADB).createDatabase() + "&sessionVariables=innodb_snapshot_isolation="
                + value;
        try (LogLines log = new LogLines("io.concordcache")) {
            open(Plain.class, Versioned.class);
            assertThat(log.all())
                    .filteredOn(line -> line.contains("lost update"))
                    .hasSize(warnings)
                    .allMatch(
                            line -> line.contains("[" + Plain.class.getName() + ", " + Versioned.class.getName() + "]")
                                    && line.contains("To save that select"));
        }
    }
}
