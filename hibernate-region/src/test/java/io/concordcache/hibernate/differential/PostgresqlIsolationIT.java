package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class PostgresqlIsolationIT extends IsolationContract {
    @Override
    int serverIndex() {
        return 0;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        return SharedServers.takePostgresql();
    }

    @Test
    void softDeletesOfDifferentRowsBothCommit() throws Exception {
        assertHarmless(SelectHazard.SOFT_DELETES_OF_DIFFERENT_ROWS, Mode.SERIALIZABLE);
    }

    @Test
    @Tag("canary")
    void aSelectThatTakesPredicateLocksIsDetected() throws Exception {
        assertThat(findVisibleSelect(Mode.SERIALIZABLE, 6))
                .get()
                .asString()
                .containsPattern("with the cache: .*SQLSTATE 40001");
    }
}
