/**
 * Reads SQL text by the lexical rules of each database. Start with {@link io.concordcache.hibernate.sql.SqlText}. It uses no other package of
 * Concord, and does no I/O.
 *
 * <p>The session's mode and the server's version are unknown, so a text can have several readings, or none that is certain. Its users must then
 * invalidate, or not cache.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.sql;

import org.jspecify.annotations.NullMarked;
