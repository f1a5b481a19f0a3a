package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.ColumnType;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the database reported about the mapped tables.
 *
 * @param columns by normalized {@code table.column}
 * @param unknownTables the normalized names of those that did not exist, or have been generated since
 */
public record DatabaseSchema(List<Cascade> cascades, Map<String, ColumnType> columns, Set<String> unknownTables) {}
