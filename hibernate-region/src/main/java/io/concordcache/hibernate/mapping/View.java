package io.concordcache.hibernate.mapping;

import java.util.Set;

/**
 * What the database reports about a view that is not materialized.
 *
 * @param tables the {@linkplain SqlNames normalized} names of the tables and views that it reads, directly or through other views
 * @param isComplete false if it may read further tables, because a definition is hidden or calls a function
 * @param hasSeveralTables whether more than one of them is not a view, so that a write to one of its rows may change others
 */
public record View(Set<String> tables, boolean isComplete, boolean hasSeveralTables) {}
