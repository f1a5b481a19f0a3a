package io.concordcache.hibernate.contract;

import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestClassOrder;

/** Runs all contract tests on a client, with and without the query cache. */
@TestClassOrder(ClassOrderer.ClassName.class) // after a stateless session, removing a reference loads the entity
@Tag("each-version")
class ClientContractTest {
    @Nested
    class Access extends AccessContractTest {}

    @Nested
    class Cache extends CacheContractTest {}

    @Nested
    class Queries extends QueriesContractTest {}

    @Nested
    class Stateless extends StatelessContractTest {}

    @Nested
    class Statistics extends StatisticsContractTest {}
}
