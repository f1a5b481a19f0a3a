package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.hibernate.compat.conversion.FetchRecorder;
import io.concordcache.hibernate.compat.conversion.RowRecord;
import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.RelocatingClassLoader;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.spi.Limit;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.exec.spi.JdbcOperationQuery;
import org.hibernate.sql.results.graph.FetchParent;
import org.hibernate.sql.results.graph.basic.BasicFetch;
import org.hibernate.sql.results.graph.embeddable.AggregateEmbeddableResultGraphNode;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducer;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Marks a statement that Hibernate has generated from the mapping, and carries its shape to each execution. Thread-safe. */
public final class GeneratedSelect implements JdbcValuesMappingProducer {
    private static final Logger LOG = LoggerFactory.getLogger(GeneratedSelect.class);
    private static final SelectAnalysis.Analyzer ANALYZER =
            (SelectAnalysis.Analyzer) RelocatingClassLoader.newTreeAnalyzer();

    private final JdbcValuesMappingProducer producer;
    private final SelectAnalysis analysis;
    private final @Nullable String uncacheableValue;
    private final @Nullable String selectedEntity;

    /** Null until the first hit. */
    private volatile @Nullable ResultContents contents;

    private GeneratedSelect(JdbcValuesMappingProducer producer, Object statement) {
        this.producer = producer;
        analysis = ANALYZER.analyze(statement);
        List<?> results = (List<?>) Coupling.SELECT_RESULTS.get(statement);
        selectedEntity = results.size() == 1
                        && results.getFirst() instanceof FetchParent parent
                        && parent.getReferencedMappingType() instanceof EntityPersister entity
                ? entity.getRootEntityName()
                : null;
        if (results.stream().anyMatch(each -> holds(each, AggregateEmbeddableResultGraphNode.class::isInstance))) {
            uncacheableValue =
                    "a JSON, XML or struct embeddable read the database, because Hibernate cannot read one from the query cache";
        } else if (analysis.hasUserType()
                && results.stream()
                        .anyMatch(each ->
                                !(each instanceof FetchParent) || holds(each, GeneratedSelect::isReadByApplication))) {
            uncacheableValue =
                    "the value of a user type read the database, because a result would hold what the type has made of the column for one caller."
                            + " Use a converter, or the shallow query cache layout";
        } else {
            uncacheableValue = null;
        }
    }

    /** A shallow cache layout stores only an entity's identifier. */
    private static boolean holds(Object node, Predicate<Object> isWanted) {
        if (isWanted.test(node)) {
            return true;
        }
        if (!(node instanceof FetchParent parent)
                || (parent.getReferencedMappingType() instanceof EntityPersister entity
                        && entity.useShallowQueryCacheLayout())) {
            return false;
        }
        for (Object fetch : QueryInternals.fetchesOf(parent)) {
            if (holds(fetch, isWanted)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isReadByApplication(Object node) {
        return node instanceof BasicFetch<?> fetch
                && ApplicationCode.reads(fetch.getFetchedMapping().getSingleJdbcMapping());
    }

    /** Returns what a statement selects that a cached result cannot hold, and why; or null. */
    public static @Nullable String uncacheableValueOf(JdbcOperationQuery select) {
        return QueryInternals.mappingProducer(select) instanceof GeneratedSelect generated
                ? generated.uncacheableValue
                : null;
    }

    /** Returns the root name of the entity that is all that a statement selects, or null. */
    public static @Nullable String selectedEntityOf(JdbcOperationQuery select) {
        return QueryInternals.mappingProducer(select) instanceof GeneratedSelect generated
                ? generated.selectedEntity
                : null;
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

    public static JdbcValuesMappingProducer mark(
            JdbcValuesMappingProducer producer, Object statement, RowRecord.Finder records) {
        try {
            FetchRecorder.install((List<?>) Coupling.SELECT_RESULTS.get(statement), records);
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
        SelectShape shape =
                CacheableExecution.isOfQuery(execution) ? generated.analysis.asQuery() : generated.analysis.asLoader();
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
        return !CacheableExecution.isOfQuery(execution) && isGenerated(statement);
    }

    /** Returns whether the contents of any statement's cached result may pass a test. */
    public static boolean contentsMatch(
            JdbcOperationQuery select,
            Object result,
            SharedSessionContractImplementor session,
            Predicate<ResultContents> isWanted) {
        if (!ResultContents.hasRow(result)) {
            return false;
        }
        List<Object> rows = QueryCacheInternals.rows(result);
        JdbcValuesMetadata metadata =
                rows != null && rows.getFirst() instanceof JdbcValuesMetadata first ? first : null;
        try {
            JdbcValuesMappingProducer producer = QueryInternals.mappingProducer(select);
            JdbcValuesMapping mapping =
                    producer.resolve(metadata, session.getLoadQueryInfluencers(), session.getFactory());
            return isWanted.test(
                    producer instanceof GeneratedSelect generated
                            ? generated.contentsOf(mapping)
                            : ResultContents.of(mapping));
        } catch (RuntimeException _) {
            return false; // a native query with another result mapping; Hibernate decides
        }
    }

    /** All mappings of a generated select have the same results. */
    private ResultContents contentsOf(JdbcValuesMapping mapping) {
        ResultContents known = contents;
        if (known == null) {
            known = ResultContents.of(mapping);
            contents = known;
        }
        return known;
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
