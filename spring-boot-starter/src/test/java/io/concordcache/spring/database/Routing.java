package io.concordcache.spring.database;

import java.util.Map;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring's ways to send read-only transactions to a replica. */
enum Routing {
    READ_ONLY_DATA_SOURCE,
    ROUTER;

    DataSource of(DataSource primary, DataSource replica) {
        if (this == ROUTER) {
            return new LazyConnectionDataSourceProxy(
                    router(primary, replica, TransactionSynchronizationManager::isCurrentTransactionReadOnly));
        }
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(primary);
        lazy.setReadOnlyDataSource(replica);
        return lazy;
    }

    static AbstractRoutingDataSource router(DataSource fallback, DataSource other, Supplier<Boolean> selectsOther) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return selectsOther.get();
            }
        };
        router.setTargetDataSources(Map.of(true, other));
        router.setDefaultTargetDataSource(fallback);
        router.afterPropertiesSet();
        return router;
    }
}
