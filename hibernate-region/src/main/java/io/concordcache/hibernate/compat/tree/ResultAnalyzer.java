package io.concordcache.hibernate.compat.tree;

import io.concordcache.hibernate.compat.query.ResultShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.ast.tree.select.SortSpecification;
import org.hibernate.sql.results.graph.basic.BasicResult;

/** Derives a {@link ResultShape} from Hibernate's SQL syntax tree. */
final class ResultAnalyzer {
    private ResultAnalyzer() {}

    static ResultShape of(SelectStatement statement) {
        try {
            return analyze(statement);
        } catch (RuntimeException e) {
            return ResultShape.UNKNOWN; // an unusual expression must not keep the query's entities from being cached
        }
    }

    private static ResultShape analyze(SelectStatement statement) {
        boolean isScalar = statement.getDomainResultDescriptors().stream().allMatch(BasicResult.class::isInstance);
        if (!(statement.getQueryPart() instanceof QuerySpec query)
                || query.getFromClause().getRoots().size() != 1) {
            return new ResultShape(isScalar, false, false, Map.of());
        }
        TableGroup table = query.getFromClause().getRoots().get(0);
        JoinNode root = new JoinNode(table);
        if (!root.subtree().allMatch(each -> each.isRoot() || each.isSingular())) {
            return new ResultShape(isScalar, false, false, Map.of());
        }
        if (root.part() instanceof PluralAttributeMapping plural
                && plural.getCollectionDescriptor().isOneToMany()) {
            return new ResultShape(
                    isScalar,
                    false,
                    false,
                    Map.of(plural.getCollectionDescriptor().getRole(), sortColumns(query, root)));
        }
        return new ResultShape(
                isScalar,
                root.isEntityRoot() && root.subtree().count() == 1,
                root.isEntityRoot() && sortsById(query, root),
                Map.of());
    }

    private static boolean sortsById(QuerySpec query, JoinNode root) {
        List<String> id = new ArrayList<>();
        ((EntityMappingType) root.part())
                .getIdentifierMapping()
                .forEachSelectable((index, column) -> id.add(column.getSelectionExpression()));
        return sortColumns(query, root).containsAll(id);
    }

    private static List<String> sortColumns(QuerySpec query, JoinNode root) {
        Set<String> aliases = JoinNode.aliases(Stream.of(root));
        return Stream.ofNullable(query.getSortSpecifications())
                .flatMap(List::stream)
                .map(SortSpecification::getSortExpression)
                .map(each -> each instanceof SqlSelectionExpression selected
                        ? selected.getSelection().getExpression()
                        : each)
                .flatMap(each -> Stream.ofNullable(each.getColumnReference()))
                .filter(column -> column.getQualifier() != null && aliases.contains(column.getQualifier()))
                .map(ColumnReference::getColumnExpression)
                .toList();
    }
}
