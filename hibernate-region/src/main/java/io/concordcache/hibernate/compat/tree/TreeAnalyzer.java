package io.concordcache.hibernate.compat.tree;

import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.hibernate.compat.query.RowLayout;
import io.concordcache.hibernate.compat.query.SelectAnalysis;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.metamodel.mapping.JdbcMappingContainer;
import org.hibernate.sql.ast.spi.SqlSelection;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.jspecify.annotations.Nullable;

/** The entry point of this package, which is instantiated by name. */
public final class TreeAnalyzer implements SelectAnalysis.Analyzer {
    @Override
    public SelectAnalysis analyze(Object statement) {
        SelectStatement select = (SelectStatement) statement;
        return new SelectAnalysis(
                SelectAnalyzer.ofQuery(select),
                SelectAnalyzer.ofLoader(select),
                ResultAnalyzer.of(select),
                layoutOf(select),
                SelectAnalyzer.pageOf(select) != null,
                hasUserType(select));
    }

    private static boolean hasUserType(SelectStatement select) {
        for (SqlSelection column : select.getQuerySpec().getSelectClause().getSqlSelections()) {
            JdbcMappingContainer type = column.getExpressionType();
            if (type != null && type.getJdbcTypeCount() == 1 && ApplicationCode.reads(type.getSingleJdbcMapping())) {
                return true;
            }
        }
        return false;
    }

    private static RowLayout layoutOf(SelectStatement select) {
        List<@Nullable JdbcMappingContainer> columns = new ArrayList<>();
        for (SqlSelection column : select.getQuerySpec().getSelectClause().getSqlSelections()) {
            columns.add(column.getExpressionType());
        }
        return RowLayout.ofGenerated(columns, select.getDomainResultDescriptors());
    }
}
