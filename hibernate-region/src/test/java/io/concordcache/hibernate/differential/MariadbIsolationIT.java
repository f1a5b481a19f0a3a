package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.stress.Database;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class MariadbIsolationIT extends IsolationContract {
    @Override
    int serverIndex() {
        return 1;
    }

    @Override
    DatabaseServer startServer(Path directory) throws Exception {
        return closeLater(DatabaseServer.start(Database.MARIADB, directory));
    }

    /** The default depends on the server's version. */
    @Override
    String createDatabase(Mode level) {
        return super.createDatabase(level) + "&sessionVariables=innodb_snapshot_isolation="
                + (level == Mode.INNODB_SNAPSHOT ? "ON" : "OFF");
    }

    @Override
    List<Mode> writerLevels() {
        return Stream.concat(levels().stream(), Stream.of(Mode.INNODB_SNAPSHOT)).toList();
    }

    @Override
    long firstWriterSeed() {
        return 7;
    }

    @Override
    List<Mode> criticalLevels() {
        return List.of(Mode.REPEATABLE_READ, Mode.INNODB_SNAPSHOT);
    }

    @Test
    void statelessUpdatesOfOneRowBothCommit() throws Exception {
        assertHarmless(SelectHazard.UPDATES_OF_ONE_ROW, Mode.INNODB_SNAPSHOT);
    }

    @Test
    void aSumUnderALockSeesEarlierCommits() throws Exception {
        assertHarmless(SelectHazard.SUM_UNDER_A_LOCK, Mode.REPEATABLE_READ);
    }

    @Test
    @Tag("long")
    void oneMappingWithSnapshotIsolation() throws Exception {
        compare(Layout.SINGLE_NODE, Mode.INNODB_SNAPSHOT, Anomaly.MODEL, 10);
    }

    @Test
    @Tag("canary")
    void aSelectThatFixesTheSnapshotIsDetected() throws Exception {
        assertThat(findVisibleSelect(Mode.REPEATABLE_READ, 8))
                .get()
                .asString()
                .containsPattern("with the cache: .*SUM");
    }
}
