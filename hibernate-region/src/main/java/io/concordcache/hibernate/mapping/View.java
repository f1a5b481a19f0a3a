package io.concordcache.hibernate.mapping;

import java.util.Set;

/**
 * What a view that is not materialized, or a synonym, reads.
 *
 * @param tables the {@linkplain SqlNames normalized} names of the tables and views that it reads, directly or through other views and functions
 * @param hasSeveralTables whether it combines several rows, also of one table, so that a write to one of its rows may change others
 */
public record View(Set<String> tables, boolean hasSeveralTables) {}
