/**
 * Observes a session's JDBC connection, and finds out who uses it: Hibernate, Spring or the application.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.connection;

import org.jspecify.annotations.NullMarked;
