/**
 * What the database reports about itself over JDBC: its identity, cascading foreign keys and column types.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.database;

import org.jspecify.annotations.NullMarked;
