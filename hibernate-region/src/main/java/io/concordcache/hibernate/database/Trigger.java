package io.concordcache.hibernate.database;

import io.concordcache.hibernate.mapping.TableChange;
import java.util.Set;

/**
 * A trigger that writes other tables than its own.
 *
 * @param table the normalized name of the table whose writes fire it
 */
public record Trigger(String name, String table, Set<TableChange> writes) {}
