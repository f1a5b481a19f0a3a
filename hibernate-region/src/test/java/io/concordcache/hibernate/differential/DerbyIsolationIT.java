package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares only writers: without MVCC, a hit answers where a select would wait. */
@Tag("slow")
class DerbyIsolationIT extends OutcomeContract {
    @Override
    int serverIndex() {
        return 5;
    }

    @Override
    DatabaseServer startServer(Path directory) {
        return closeLater(new EmbeddedDerby());
    }

    @Override
    long firstWriterSeed() {
        return 2;
    }

    @Override
    List<Mode> criticalLevels() {
        return List.of(Mode.READ_COMMITTED);
    }

    @Test
    void softDeletesDoNotWaitForReferrers() throws Exception {
        assertHarmless(SelectHazard.SOFT_DELETES_WITH_LOCKED_REFERRERS, Mode.READ_COMMITTED);
    }
}
