package io.concordcache.hibernate.mapping;

import java.util.Set;

/**
 * What the database reports about a view that is not materialized.
 *
 * @param tables the {@linkplain SqlNames normalized} names of the tables and views that it reads, directly or through other views
 * @param isComplete false if it may read further tables, because a definition is hidden or calls a function
 */
public record View(Set<String> tables, boolean isComplete) {}
