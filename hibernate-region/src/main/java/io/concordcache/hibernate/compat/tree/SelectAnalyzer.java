package io.concordcache.hibernate.compat.tree;

import io.concordcache.hibernate.compat.query.SelectShape;
import io.concordcache.hibernate.compat.query.SelectShape.Coverage;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.metamodel.CollectionClassification;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.from.QueryPartTableReference;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.predicate.InSubQueryPredicate;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.ast.tree.select.SortSpecification;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Derives a {@link SelectShape} from Hibernate's SQL syntax tree. A collection counts as partial unless the tree shows that it is not. */
final class SelectAnalyzer {
    /** Whether an entity that is joined as the target of an {@code @Any} may get its own {@code @Any} from the columns of its owner. */
    private static final boolean MISREADS_NESTED_ANY = HibernateVersion.CURRENT.matches("7\\.4\\.(\\d|1[0-2])\\..*");

    private final QuerySpec query;
    private final List<JoinNode> nodes;

    private SelectAnalyzer(QuerySpec query) {
        this.query = query;
        nodes = query.getFromClause().getRoots().stream()
                .map(JoinNode::new)
                .flatMap(JoinNode::subtree)
                .toList();
    }

    /** Analyzes the statement of a loader, whose conditions and order are those of the mapping. */
    static SelectShape ofLoader(SelectStatement statement) {
        SelectAnalyzer analyzer = new SelectAnalyzer(statement.getQuerySpec());
        Map<String, Coverage> collections = new HashMap<>();
        String loaded = null;
        for (JoinNode node : analyzer.nodes) {
            if (node.part() instanceof PluralAttributeMapping plural) {
                CollectionPersister collection = plural.getCollectionDescriptor();
                collections.merge(
                        collection.getRole(),
                        node.isRoot() ? Coverage.EXACT : analyzer.coverageOfComplete(node, collection),
                        SelectAnalyzer::worse);
                loaded = node.isRoot() ? collection.getRole() : loaded;
            }
        }
        return new SelectShape(
                collections,
                analyzer.misreadEntities(),
                joinedTargets(statement),
                false,
                loaded,
                loaded != null && analyzer.hasRestrictedSubquery());
    }

    /** Analyzes an HQL or criteria query. */
    static SelectShape ofQuery(SelectStatement statement) {
        Map<String, Coverage> collections = new HashMap<>();
        Set<String> altered = new HashSet<>();
        statement.getQueryPart().visitQuerySpecs(each -> new SelectAnalyzer(each).addJoins(collections, altered));
        QuerySpec page = pageOf(statement);
        if (page != null) {
            new SelectAnalyzer(page).addJoins(new HashMap<>(), altered);
            for (TableGroup root : page.getFromClause().getRoots()) {
                // The subquery can lose the condition on the discriminator, so that rows get the wrong class.
                if (root.getModelPart() instanceof EntityMappingType entity && entity.getSuperMappingType() != null) {
                    altered.add(entity.getRootEntityDescriptor().getEntityName());
                }
            }
        }
        SelectShape shape = new SelectShape(collections, altered, joinedTargets(statement), true, null, false);
        return statement.getQueryPart() instanceof QuerySpec ? shape : shape.truncated();
    }

    /** Returns the subquery into which Hibernate 7.4 moves a limit, so that it applies to the owners and not to their elements; or null. */
    static @Nullable QuerySpec pageOf(SelectStatement statement) {
        List<TableGroup> roots = statement.getQuerySpec().getFromClause().getRoots();
        if (roots.size() != 1
                || !(roots.get(0).getPrimaryTableReference() instanceof QueryPartTableReference derived)) {
            return null;
        }
        QuerySpec inner = derived.getStatement().getQuerySpec();
        return inner.getFromClause().getRoots().stream()
                        .anyMatch(each ->
                                each.getNavigablePath().equals(roots.get(0).getNavigablePath()))
                ? inner
                : null;
    }

    private static Set<String> joinedTargets(SelectStatement statement) {
        List<QuerySpec> queries = new ArrayList<>();
        statement.getQueryPart().visitQuerySpecs(queries::add);
        Stream.ofNullable(pageOf(statement)).forEach(queries::add);
        return queries.stream()
                .flatMap(each -> new SelectAnalyzer(each).nodes.stream())
                .map(JoinNode::part)
                .filter(ModelInternals::isToOne)
                .map(each -> ((EntityValuedModelPart) each)
                        .getEntityMappingType()
                        .getRootEntityDescriptor()
                        .getEntityName())
                .collect(Collectors.toSet());
    }

    private static Coverage worse(Coverage one, Coverage other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** An entity graph can reuse a join that is no fetch, so each join with a selected column counts. */
    private void addJoins(Map<String, Coverage> collections, Set<String> altered) {
        if (nodes.size() < 2) {
            return;
        }
        altered.addAll(misreadEntities());
        AliasCollector selected = AliasCollector.of(query.getSelectClause());
        for (JoinNode node : nodes) {
            if (!selected.mayReferTo(JoinNode.aliases(Stream.of(node)))) {
                continue;
            }
            if (node.part() instanceof PluralAttributeMapping plural) {
                CollectionPersister collection = plural.getCollectionDescriptor();
                boolean isComplete =
                        hasAllElements(node) && keepsDuplicates(collection) && keepsOrder(node, collection);
                collections.merge(
                        collection.getRole(),
                        isComplete ? coverageOfComplete(node, collection) : Coverage.PARTIAL,
                        SelectAnalyzer::worse);
            } else if (ModelInternals.isToOne(node.part()) && node.isLeftJoin() && !node.isAsMapped()) {
                altered.add(node.part()
                        .findContainingEntityMapping()
                        .getRootEntityDescriptor()
                        .getEntityName());
            }
        }
    }

    private Set<String> misreadEntities() {
        if (!MISREADS_NESTED_ANY) {
            return Set.of();
        }
        return nodes.stream()
                .filter(JoinNode::isRoot)
                .flatMap(JoinNode::anyTargets)
                .filter(SelectAnalyzer::hasAny)
                .map(each -> each.getRootEntityDescriptor().getEntityName())
                .collect(Collectors.toSet());
    }

    private static boolean hasAny(EntityMappingType entity) {
        return Stream.concat(Stream.of(entity), entity.getSubMappingTypes().stream())
                .flatMap(each -> Stream.of(each.getEntityPersister().getPropertyTypes()))
                .anyMatch(Type::isAnyType);
    }

    private boolean hasAllElements(JoinNode collection) {
        List<JoinNode> inside = collection.subtree().toList();
        Set<String> aliases = JoinNode.aliases(inside.stream());
        return !query.hasOffsetOrFetchClause()
                && query.getGroupByClauseExpressions().isEmpty()
                && !AliasCollector.of(query.getWhereClauseRestrictions()).mayReferTo(aliases)
                && nodes.stream()
                        .allMatch(each -> inside.contains(each)
                                ? each.isAsMapped() && (each == collection || each.keepsAllRows())
                                : !each.mayReferTo(aliases));
    }

    /** {@code distinct} drops the repeated elements of a bag that has its own table. */
    private boolean keepsDuplicates(CollectionPersister collection) {
        return !query.getSelectClause().isDistinct()
                || collection.isOneToMany()
                || collection.getCollectionSemantics().getCollectionClassification() != CollectionClassification.BAG;
    }

    /** The mapping's order refers to columns directly. Any other order of the elements may only follow it. */
    private boolean keepsOrder(JoinNode node, CollectionPersister collection) {
        boolean isOrdered = collection.hasOrdering() || collection.hasManyToManyOrdering();
        CollectionClassification kind = collection.getCollectionSemantics().getCollectionClassification();
        if (!isOrdered && kind != CollectionClassification.BAG && kind != CollectionClassification.ID_BAG) {
            return true;
        }
        Set<String> aliases = JoinNode.aliases(node.subtree());
        SortSpecification first = Stream.ofNullable(query.getSortSpecifications())
                .flatMap(List::stream)
                .filter(each -> AliasCollector.of(each).mayReferTo(aliases))
                .findFirst()
                .orElse(null);
        if (first == null) {
            return !isOrdered;
        }
        return isOnColumns(first.getSortExpression())
                && (!isOrdered || AliasCollector.of(first).mayReferTo(JoinNode.aliases(node.collectionTables())));
    }

    private static boolean isOnColumns(SqlAstNode expression) {
        return expression instanceof ColumnReference
                || (expression instanceof FunctionExpression function
                        && function.getArguments().size() == 1
                        && Set.of("lower", "upper").contains(function.getFunctionName())
                        && isOnColumns(function.getArguments().get(0)));
    }

    private Coverage coverageOfComplete(JoinNode node, CollectionPersister collection) {
        boolean hasOneRowEach = node.isOwnedByRoot()
                && query.getFromClause().getRoots().size() == 1
                && nodes.stream().allMatch(each -> each == node || each.isSingular() || each.isEntityRoot());
        return hasOneRowEach || collection.hasIndex() ? Coverage.EXACT : Coverage.REPEATED;
    }

    private boolean hasRestrictedSubquery() {
        return JoinNode.conjuncts(query.getWhereClauseRestrictions())
                .anyMatch(each -> each instanceof InSubQueryPredicate in
                        && !new SelectAnalyzer(in.getSubQuery().getQuerySpec()).selectsAllRows());
    }

    private boolean selectsAllRows() {
        return nodes.size() == 1
                && JoinNode.conjuncts(query.getWhereClauseRestrictions())
                        .findAny()
                        .isEmpty();
    }
}
