package io.concordcache.hibernate.compat.tree;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.hibernate.sql.ast.spi.AbstractSqlAstWalker;
import org.hibernate.sql.ast.tree.SqlAstNode;
import org.hibernate.sql.ast.tree.expression.AliasedExpression;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.FunctionExpression;
import org.hibernate.sql.ast.tree.expression.NestedColumnReference;
import org.hibernate.sql.ast.tree.expression.SelfRenderingExpression;
import org.hibernate.sql.ast.tree.expression.SelfRenderingSqlFragmentExpression;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.jspecify.annotations.Nullable;

/** Finds the table aliases to which a part of a statement refers, apart from those in the mapping's restrictions and filters. */
final class AliasCollector extends AbstractSqlAstWalker {
    private static final Pattern QUALIFIER = Pattern.compile("([\\p{L}\\p{N}_$]++)\\.");

    private final Set<String> aliases = new HashSet<>();

    /** Whether an expression renders SQL that cannot be inspected. */
    private boolean isOpaque;

    private AliasCollector() {}

    static AliasCollector of(@Nullable SqlAstNode node) {
        AliasCollector collector = new AliasCollector();
        if (node != null) {
            node.accept(collector);
        }
        return collector;
    }

    boolean mayReferTo(Set<String> others) {
        return isOpaque || !Collections.disjoint(aliases, others);
    }

    @Override
    public void visitColumnReference(ColumnReference column) {
        if (column.getQualifier() == null || column.isColumnExpressionFormula()) {
            addQualifiers(column.getExpressionText());
        } else {
            aliases.add(column.getQualifier());
        }
    }

    @Override
    public void visitNestedColumnReference(NestedColumnReference column) {
        column.getBaseExpression().accept(this);
    }

    @Override
    public void visitSqlSelectionExpression(SqlSelectionExpression expression) {
        expression.getSelection().accept(this);
    }

    @Override
    public void visitSelfRenderingExpression(SelfRenderingExpression expression) {
        if (expression instanceof SelfRenderingSqlFragmentExpression fragment) {
            addQualifiers(fragment.getExpression());
        } else if (expression instanceof FunctionExpression || expression instanceof AliasedExpression) {
            super.visitSelfRenderingExpression(expression);
        } else {
            isOpaque = true;
        }
    }

    /** The root of a correlated subquery has no table, and asking for that of a lazy group would create it. */
    @Override
    public void visitTableGroup(TableGroup group) {
        if (group.isInitialized() && group.getPrimaryTableReference() != null) {
            super.visitTableGroup(group);
        } else {
            group.getTableGroupJoins().forEach(this::visitTableGroupJoin);
            group.getNestedTableGroupJoins().forEach(this::visitTableGroupJoin);
        }
    }

    private void addQualifiers(String sql) {
        QUALIFIER.matcher(sql).results().forEach(match -> aliases.add(match.group(1)));
    }
}
