/**
 * Holds soft locks on what the application writes through JDBC, whenever the database may commit that (ADR 58).
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.jdbc;

import org.jspecify.annotations.NullMarked;
