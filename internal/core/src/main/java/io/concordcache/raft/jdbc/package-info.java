/**
 * Inspects an application's JDBC connections for the adapters. No other package of the core uses it, so only its callers need {@code java.sql}.
 *
 * <p>Internal.
 */
@NullMarked
package io.concordcache.raft.jdbc;

import org.jspecify.annotations.NullMarked;
