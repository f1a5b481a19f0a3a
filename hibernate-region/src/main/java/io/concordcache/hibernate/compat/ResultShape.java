package io.concordcache.hibernate.compat;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.sql.ast.tree.expression.Expression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.ast.tree.select.SortSpecification;
import org.hibernate.sql.results.graph.basic.BasicResult;

/**
 * What may differ between two cached results of a query on the same data.
 *
 * @param isScalar whether it selects only basic values, so that Hibernate caches all columns of all rows
 * @param hasOneSource whether it reads a single entity without joins
 * @param isOrderedById whether it has one row for each entity, and its order includes that entity's identifier
 */
public record ResultShape(boolean isScalar, boolean hasOneSource, boolean isOrderedById) {
    static final ResultShape UNKNOWN = new ResultShape(false, false, false);

    static ResultShape of(SelectStatement statement) {
        boolean isScalar = statement.getDomainResultDescriptors().stream().allMatch(BasicResult.class::isInstance);
        if (!(statement.getQueryPart() instanceof QuerySpec query)
                || query.getFromClause().getRoots().size() != 1) {
            return new ResultShape(isScalar, false, false);
        }
        TableGroup table = query.getFromClause().getRoots().get(0);
        JoinNode root = new JoinNode(table);
        boolean hasOneRowEach = root.isEntityRoot() && root.subtree().allMatch(each -> each.isRoot() || each.isSingular());
        return new ResultShape(
                isScalar, hasOneRowEach && root.subtree().count() == 1, hasOneRowEach && sortsById(query, table));
    }

    private static boolean sortsById(QuerySpec query, TableGroup root) {
        Set<String> missing = new HashSet<>();
        ((EntityMappingType) root.getModelPart())
                .getIdentifierMapping()
                .forEachSelectable((index, column) -> missing.add(column.getSelectionExpression()));
        String alias = root.getPrimaryTableReference().getIdentificationVariable();
        Stream.ofNullable(query.getSortSpecifications())
                .flatMap(List::stream)
                .map(SortSpecification::getSortExpression)
                .map(each -> each instanceof SqlSelectionExpression selected
                        ? selected.getSelection().getExpression()
                        : each)
                .map(Expression::getColumnReference)
                .filter(column -> column != null && Objects.equals(alias, column.getQualifier()))
                .forEach(column -> missing.remove(column.getColumnExpression()));
        return missing.isEmpty();
    }
}
