package io.concordcache.benchmarks.ordinary;

import java.util.List;
import javax.sql.DataSource;

/** An initially empty database that records its statements, including those of a cache. */
interface ShopDatabase extends AutoCloseable {
    DataSource dataSource();

    /** Returns the SQL that was executed since the last call, without the statements that begin and end transactions. */
    List<String> drainStatements();

    @Override
    void close();
}
