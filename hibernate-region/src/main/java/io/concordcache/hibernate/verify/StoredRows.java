package io.concordcache.hibernate.verify;

import java.util.List;
import java.util.Map;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.jspecify.annotations.Nullable;

/** The columns into which a write may restore the cached state of an entity or a collection, and their comparison with that state. Immutable. */
interface StoredRows {
    /** The compared columns of one table, and the names of its key columns in the order of the {@link #key}'s. */
    record Table(String name, List<String> key, List<SelectableMapping> columns) {}

    /** Returns no table if there is nothing to compare. */
    List<Table> tables();

    /** Returns the mapping of the identifier, or of the collection's key. */
    ModelPart key();

    /**
     * Returns the names of the attributes whose disassembled state certainly differs from the database.
     *
     * @param rows the JDBC values of each row with the key, in all tables
     */
    List<String> differences(
            @Nullable Object[] state, List<Map<SelectableMapping, @Nullable Object>> rows, StateComparison comparison);
}
