package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.Cascade;
import io.concordcache.hibernate.mapping.ColumnType;
import java.util.List;
import java.util.Map;

/**
 * What the database reported about the mapped tables.
 *
 * @param columns by normalized {@code table.column}
 */
public record DatabaseSchema(List<Cascade> cascades, Map<String, ColumnType> columns) {}
