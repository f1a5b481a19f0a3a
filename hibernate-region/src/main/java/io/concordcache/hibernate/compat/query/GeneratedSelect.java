package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.RelocatingClassLoader;
import java.util.List;
import java.util.Set;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.spi.Limit;
import org.hibernate.query.sqm.internal.SqmJdbcExecutionContextAdapter;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.embeddable.AggregateEmbeddableResultGraphNode;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducer;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks a statement that Hibernate has generated from the mapping, and carries its shape to each execution. Immutable. */
public final class GeneratedSelect implements JdbcValuesMappingProducer {
    private static final Logger LOG = LoggerFactory.getLogger(GeneratedSelect.class);
    private static final SelectAnalysis.Analyzer ANALYZER =
            (SelectAnalysis.Analyzer) RelocatingClassLoader.newTreeAnalyzer();

    private final JdbcValuesMappingProducer producer;
    private final SelectAnalysis analysis;
    private final boolean hasAggregate;

    private GeneratedSelect(JdbcValuesMappingProducer producer, Object statement) {
        this.producer = producer;
        analysis = ANALYZER.analyze(statement);
        hasAggregate =
                ((List<?>) Coupling.SELECT_RESULTS.get(statement)).stream().anyMatch(GeneratedSelect::hasAggregate);
    }

    /** A shallow cache layout stores only an entity's identifier. */
    private static boolean hasAggregate(Object node) {
        if (!(node instanceof FetchParent parent)
                || (parent.getReferencedMappingType() instanceof EntityPersister entity
                        && entity.useShallowQueryCacheLayout())) {
            return false;
        }
        for (Object fetch : QueryInternals.fetchesOf(parent)) {
            if (hasAggregate(fetch)) {
                return true;
            }
        }
        return node instanceof AggregateEmbeddableResultGraphNode;
    }

    /** Returns whether a cached result would hold an embeddable that is stored in one column. */
    public static boolean selectsAggregate(JdbcOperationQuery select) {
        return QueryInternals.mappingProducer(select) instanceof GeneratedSelect generated && generated.hasAggregate;
    }

    public static ResultShape resultShapeOf(JdbcOperationQuery select) {
        return QueryInternals.mappingProducer(select) instanceof GeneratedSelect generated
                ? generated.analysis.result()
                : ResultShape.UNKNOWN;
    }

    static RowLayout layoutOf(JdbcOperationQuery select) {
        JdbcValuesMappingProducer mapping = QueryInternals.mappingProducer(select);
        return mapping instanceof GeneratedSelect generated
                ? generated.analysis.layout()
                : RowLayout.ofDeclared(mapping);
    }

    public static JdbcValuesMappingProducer mark(JdbcValuesMappingProducer producer, Object statement) {
        try {
            return new GeneratedSelect(producer, statement);
        } catch (RuntimeException e) {
            LOG.warn("A query cannot be analyzed, so its entities are not cached", e);
            return producer;
        }
    }

    /** Returns null for other SQL, such as that of a native query. */
    public static @Nullable SelectShape shapeOf(JdbcOperationQuery select, ExecutionContext execution) {
        if (!(QueryInternals.mappingProducer(select) instanceof GeneratedSelect generated)) {
            return null;
        }
        SelectShape shape = execution instanceof SqmJdbcExecutionContextAdapter
                ? generated.analysis.asQuery()
                : generated.analysis.asLoader();
        Limit limit = execution.getQueryOptions().getLimit();
        return limit == null
                        || limit.isEmpty()
                        || generated.analysis.limitsOwners()
                        || shape.collections().isEmpty()
                ? shape
                : shape.truncated();
    }

    /** Returns whether a statement is a select that Hibernate has generated. */
    public static boolean isGenerated(JdbcOperationQuery statement) {
        return Coupling.MAPPING_PRODUCER.isMemberOf(statement)
                && QueryInternals.mappingProducer(statement) instanceof GeneratedSelect;
    }

    /** Returns whether it loads entities or collections by their keys. */
    public static boolean isLoader(JdbcOperationQuery statement, ExecutionContext execution) {
        return !(execution instanceof SqmJdbcExecutionContextAdapter) && isGenerated(statement);
    }

    @Override
    public JdbcValuesMapping resolve(
            JdbcValuesMetadata metadata, LoadQueryInfluencers influencers, SessionFactoryImplementor factory) {
        return producer.resolve(metadata, influencers, factory);
    }

    @Override
    public void addAffectedTableNames(Set<String> names, SessionFactoryImplementor factory) {
        producer.addAffectedTableNames(names, factory);
    }
}
