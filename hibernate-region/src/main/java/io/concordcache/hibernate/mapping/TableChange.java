package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.statement.MutationType;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a statement or a cascade does to one table. All names are {@linkplain SqlNames normalized}.
 *
 * @param columns the columns that are written, or null for any
 */
public record TableChange(
        String table, MutationType type, @Nullable Set<String> columns) {}
