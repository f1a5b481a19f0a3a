package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class UntestedDatabaseIT extends LeaseFixture {
    @Test
    void theLeaseIsRefused(@TempDir Path directory) {
        poolConfig.setJdbcUrl("jdbc:sqlite:" + directory.resolve("shop"));
        assertThatThrownBy(this::start).hasStackTraceContaining("row locks that are not tested on SQLite");
    }
}
