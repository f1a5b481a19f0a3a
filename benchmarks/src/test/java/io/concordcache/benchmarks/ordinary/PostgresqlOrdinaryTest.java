package io.concordcache.benchmarks.ordinary;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.ObservedDatabase;
import io.concordcache.benchmarks.statements.StatementLog;
import io.concordcache.hibernate.PostgresqlServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Tag("long")
class PostgresqlOrdinaryTest extends OrdinaryContract {
    private static final class PooledDatabase implements ObservedDatabase {
        private final HikariDataSource pool = new HikariDataSource();
        private final StatementLog log = new StatementLog();

        PooledDatabase(String url) {
            pool.setJdbcUrl(url);
        }

        @Override
        public DataSource dataSource() {
            return log.observe(pool);
        }

        @Override
        public List<String> drainStatements() {
            return log.drain();
        }

        @Override
        public void close() {
            pool.close();
        }
    }

    @BeforeAll
    void measure(@TempDir Path directory) throws IOException {
        try (PostgresqlServer server = new PostgresqlServer(directory)) {
            comparison = OrdinaryComparison.measure(
                    () -> new PooledDatabase(server.createDatabase()),
                    CacheSetup.NONE,
                    CacheSetup.SINGLE_NODE,
                    CacheSetup.CLIENT,
                    CacheSetup.EHCACHE_MANUAL);
        }
    }
}
