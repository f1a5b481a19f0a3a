package io.concordcache.hibernate.sql;

import java.util.List;
import java.util.Set;

/**
 * What a statement, a script or the body of a routine may do, as far as its text tells. Names are {@linkplain SqlText#normalize normalized}.
 *
 * @param functions the names that it may call as functions. Most are keywords or built in
 * @param names its other names, each of which may be a view that calls functions, and the keys of its {@linkplain ImpliedCall implied calls}
 * @param procedures the names that it certainly calls
 * @param temporaryTables those that it creates
 * @param droppedTables those that it drops, which changes the schema unless they are temporary
 * @param isOpaque whether it may also write anything else
 */
public record SqlSummary(
        List<SqlWrite> writes,
        Set<String> functions,
        Set<String> names,
        Set<String> procedures,
        Set<String> temporaryTables,
        Set<String> droppedTables,
        Set<SqlTrait> traits,
        boolean isOpaque) {
    /** Stands for a source that is hidden, or is not SQL. */
    public static final SqlSummary OPAQUE =
            new SqlSummary(List.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), true);

    /** Returns the summary of a text that only writes. */
    public static SqlSummary of(List<SqlWrite> writes) {
        return new SqlSummary(writes, Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), false);
    }

    /** Returns the summary of a routine that can write only through the functions that it calls. */
    public SqlSummary onlyReading() {
        return new SqlSummary(List.of(), functions, names, Set.of(), Set.of(), Set.of(), Set.of(), false);
    }
}
