package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.SqlInputs;
import io.concordcache.hibernate.mapping.SqlNames;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A name as the database stores it. A null qualifier matches any. */
record TableName(@Nullable String catalog, @Nullable String schema, String name) {
    /** Returns the schema, or the catalog in a database without schemas; empty if there is neither. */
    String qualifier() {
        return schema == null ? Objects.toString(catalog, "") : schema;
    }

    /** Returns the name as a statement would refer to it. */
    SqlInputs.Name reference() {
        return new SqlInputs.Name(qualifier(), SqlNames.normalize(name));
    }
}
