package io.concordcache.hibernate.compat.query;

/**
 * What the syntax tree of a select shows. Only an execution tells whether it is a query or a loader. Immutable.
 *
 * @param limitsOwners whether a limit applies to the owners of fetched collections, and not to the rows
 * @param hasUserType whether the application's code reads any column, even that of a key
 */
public record SelectAnalysis(
        SelectShape asQuery,
        SelectShape asLoader,
        ResultShape result,
        RowLayout layout,
        boolean limitsOwners,
        boolean hasUserType) {
    /** Thread-safe. */
    public interface Analyzer {
        /** Analyzes Hibernate's {@code SelectStatement}. */
        SelectAnalysis analyze(Object statement);
    }
}
