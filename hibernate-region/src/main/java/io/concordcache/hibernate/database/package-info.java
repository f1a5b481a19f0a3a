/**
 * What the database reports about itself over JDBC: its identity, cascading foreign keys, column types, triggers and row-level security.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.database;

import org.jspecify.annotations.NullMarked;
