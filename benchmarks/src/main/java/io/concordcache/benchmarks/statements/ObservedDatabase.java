package io.concordcache.benchmarks.statements;

import java.util.List;
import javax.sql.DataSource;

/** An initially empty database that records its statements, including those of a cache. */
public interface ObservedDatabase extends AutoCloseable {
    DataSource dataSource();

    /** Returns the SQL that was executed since the last call, without the statements that begin and end transactions. */
    List<String> drainStatements();

    @Override
    void close();
}
