package io.concordcache.benchmarks.statements;

import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** An H2 database in this JVM. */
public final class InMemoryDatabase implements ObservedDatabase {
    private final JdbcConnectionPool pool =
            JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID() + ";QUERY_CACHE_SIZE=64", "", "");
    private final StatementLog log = new StatementLog();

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
        pool.dispose();
    }
}
