package io.concordcache.hibernate.compat.tree;

import io.concordcache.hibernate.compat.query.SelectAnalysis;
import org.hibernate.sql.ast.tree.select.SelectStatement;

/** The entry point of this package, which is instantiated by name. */
public final class TreeAnalyzer implements SelectAnalysis.Analyzer {
    @Override
    public SelectAnalysis analyze(Object statement) {
        SelectStatement select = (SelectStatement) statement;
        return new SelectAnalysis(
                SelectAnalyzer.ofQuery(select),
                SelectAnalyzer.ofLoader(select),
                ResultAnalyzer.of(select),
                SelectAnalyzer.pageOf(select) != null);
    }
}
