package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.SessionHandles;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.entity.EntityFetch;
import org.hibernate.sql.results.graph.entity.internal.EntityFetchJoinedImpl;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducer;

/** Answers questions about statements and their results for which Hibernate has no stable SPI. */
public final class QueryInternals {
    private QueryInternals() {}

    public static JdbcValuesMappingProducer mappingProducer(JdbcOperationQuery select) {
        return (JdbcValuesMappingProducer) SessionHandles.mappingProducer(select);
    }

    public static boolean isNativeMutation(JdbcOperationQuery statement) {
        return Coupling.NATIVE_MUTATION.isMemberOf(statement);
    }

    @SuppressWarnings("unchecked") // each version's list type is an Iterable<Fetch>
    public static Iterable<Fetch> fetchesOf(FetchParent parent) {
        return (Iterable<Fetch>) Coupling.FETCHES.get(parent);
    }

    /** A circular fetch of an entity claims a table group, although it has no join. */
    public static boolean isJoined(Fetch fetch) {
        return fetch instanceof EntityFetch ? fetch instanceof EntityFetchJoinedImpl : fetch.hasTableGroup();
    }

    /** Returns the node that describes a joined entity, or else the argument. */
    public static FetchParent resultOf(FetchParent node) {
        return node instanceof EntityFetchJoinedImpl joined ? joined.getEntityResult() : node;
    }
}
