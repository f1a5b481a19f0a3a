package io.concordcache.hibernate.compat.tree;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.metamodel.mapping.CollectionPart;
import org.hibernate.metamodel.mapping.DiscriminatedAssociationModelPart;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.metamodel.mapping.ForeignKeyDescriptor;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.mapping.internal.ToOneAttributeMapping;
import org.hibernate.persister.internal.SqlFragmentPredicate;
import org.hibernate.sql.ast.SqlAstJoinType;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.from.NamedTableReference;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.from.TableGroupJoin;
import org.hibernate.sql.ast.tree.from.TableReference;
import org.hibernate.sql.ast.tree.from.TableReferenceJoin;
import org.hibernate.sql.ast.tree.from.UnionTableReference;
import org.hibernate.sql.ast.tree.predicate.ComparisonPredicate;
import org.hibernate.sql.ast.tree.predicate.FilterPredicate;
import org.hibernate.sql.ast.tree.predicate.Junction;
import org.hibernate.sql.ast.tree.predicate.NullnessPredicate;
import org.hibernate.sql.ast.tree.predicate.Predicate;
import org.jspecify.annotations.Nullable;

/** A root or a join in a statement's from clause, with the joins below it. Compared by identity. */
final class JoinNode {
    private final TableGroup group;
    private final @Nullable TableGroupJoin join;
    private final List<JoinNode> children;

    /** Whether only embeddables lie between a root and this node. */
    private final boolean isOwnedByRoot;

    JoinNode(TableGroup root) {
        this(root, null, true);
    }

    private JoinNode(TableGroup group, @Nullable TableGroupJoin join, boolean isOwnedByRoot) {
        this.group = group;
        this.join = join;
        this.isOwnedByRoot = isOwnedByRoot;
        boolean isRootState = join == null || (isOwnedByRoot && group.isVirtual());
        children = Stream.concat(group.getNestedTableGroupJoins().stream(), group.getTableGroupJoins().stream())
                .map(each -> new JoinNode(each.getJoinedGroup(), each, isRootState))
                .toList();
    }

    /** Returns this node and those below it, as far as they add a table to the SQL. */
    Stream<JoinNode> subtree() {
        return Stream.concat(
                Stream.of(this).filter(node -> group.isInitialized() && !group.isVirtual()),
                children.stream().flatMap(JoinNode::subtree));
    }

    /** Returns a collection's own node, and those of its elements and keys. */
    Stream<JoinNode> collectionTables() {
        return subtree()
                .filter(each -> each == this || (children.contains(each) && each.part() instanceof CollectionPart));
    }

    /** Returns the entities that this node and those below it join as the targets of an {@code @Any}. */
    Stream<EntityMappingType> anyTargets() {
        Stream<EntityMappingType> own = children.stream()
                .map(JoinNode::part)
                .filter(each ->
                        part() instanceof DiscriminatedAssociationModelPart && each instanceof EntityMappingType)
                .map(EntityMappingType.class::cast);
        return Stream.concat(own, children.stream().flatMap(JoinNode::anyTargets));
    }

    ModelPart part() {
        return group.getModelPart();
    }

    boolean isRoot() {
        return join == null;
    }

    boolean isEntityRoot() {
        return isRoot()
                && part() instanceof EntityMappingType
                && group.getPrimaryTableReference() instanceof NamedTableReference;
    }

    boolean isOwnedByRoot() {
        return isOwnedByRoot;
    }

    boolean isLeftJoin() {
        return join != null && join.getJoinType() == SqlAstJoinType.LEFT;
    }

    /** Returns whether the node has at most one row for each row of its parent. */
    boolean isSingular() {
        return part() instanceof ToOneAttributeMapping || part() instanceof CollectionPart;
    }

    static Set<String> aliases(Stream<JoinNode> nodes) {
        return nodes.flatMap(each -> Stream.concat(
                        Stream.ofNullable(each.group.getPrimaryTableReference()),
                        each.group.getTableReferenceJoins().stream().map(TableReferenceJoin::getJoinedTableReference)))
                .map(TableReference::getIdentificationVariable)
                .collect(Collectors.toSet());
    }

    /** Examines the join's condition, and a derived table. */
    boolean mayReferTo(Set<String> aliases) {
        return join != null
                && (AliasCollector.of(join.getPredicate()).mayReferTo(aliases)
                        || AliasCollector.of(group.getPrimaryTableReference()).mayReferTo(aliases));
    }

    /** Returns whether the join finds all that the mapping associates: it has no condition of the query's, and no {@code treat}. */
    boolean isAsMapped() {
        return conditions()
                        .allMatch(each -> isOnColumn(each)
                                || each instanceof SqlFragmentPredicate
                                || each instanceof FilterPredicate)
                && !mayExcludeSubclasses();
    }

    /** Returns whether each row of the parent has a partner, or needs none. */
    boolean keepsAllRows() {
        if (isLeftJoin() || part() instanceof CollectionPart) {
            return true;
        }
        return part() instanceof ToOneAttributeMapping reference
                && reference.getSideNature() == ForeignKeyDescriptor.Nature.KEY
                && !reference.isNullable()
                && !reference.hasNotFoundAction()
                && !reference
                        .getDeclaringType()
                        .findContainingEntityMapping()
                        .getEntityPersister()
                        .isInherited()
                && conditions().count() == reference.getForeignKeyDescriptor().getJdbcTypeCount()
                && !isPruned();
    }

    private Stream<Predicate> conditions() {
        return join == null ? Stream.empty() : conjuncts(join.getPredicate());
    }

    static Stream<Predicate> conjuncts(@Nullable Predicate predicate) {
        return predicate instanceof Junction all && all.getNature() == Junction.Nature.CONJUNCTION
                ? all.getPredicates().stream().flatMap(JoinNode::conjuncts)
                : Stream.ofNullable(predicate).filter(each -> !each.isEmpty());
    }

    /** The mapping's conditions refer to columns directly, whereas those of a query refer to paths. */
    private static boolean isOnColumn(Predicate condition) {
        return (condition instanceof ComparisonPredicate comparison
                        && comparison.getLeftHandExpression() instanceof ColumnReference)
                || (condition instanceof NullnessPredicate nullness
                        && nullness.getExpression() instanceof ColumnReference);
    }

    private boolean mayExcludeSubclasses() {
        ModelPart rows = part() instanceof PluralAttributeMapping plural ? plural.getElementDescriptor() : part();
        if (!(rows instanceof EntityValuedModelPart target)
                || !target.getEntityMappingType().hasSubclasses()) {
            return false;
        }
        List<?> ownTables =
                List.of(target.getEntityMappingType().getEntityPersister().getQuerySpaces());
        return (isPruned() && !namesAllClasses(target.getEntityMappingType()))
                || group.getTableReferenceJoins().stream()
                        .anyMatch(each -> !conjuncts(each.getPredicate()).allMatch(JoinNode::isOnColumn)
                                || (each.getJoinType() != SqlAstJoinType.LEFT
                                        && !ownTables.contains(
                                                each.getJoinedTableReference().getTableId())));
    }

    /** Returns whether the subquery that replaces the table has the table or the discriminator value of each concrete class. */
    private boolean namesAllClasses(EntityMappingType type) {
        NamedTableReference table = (NamedTableReference) group.getPrimaryTableReference();
        List<String> tokens = List.of(table.getTableExpression().split("[\\s(),=]+", -1));
        return !tokens.contains("not")
                && Stream.concat(Stream.of(type), type.getSubMappingTypes().stream())
                        .filter(each -> !each.isAbstract())
                        .map(each -> table instanceof UnionTableReference
                                ? each.getMappedTableDetails().getTableName()
                                : String.valueOf(each.getDiscriminatorSQLValue()))
                        .allMatch(tokens::contains);
    }

    /** Returns whether Hibernate has replaced the table by a subquery for some classes of a hierarchy. */
    private boolean isPruned() {
        return group.getPrimaryTableReference() instanceof NamedTableReference table
                && !table.containsAffectedTableName(table.getTableExpression());
    }
}
