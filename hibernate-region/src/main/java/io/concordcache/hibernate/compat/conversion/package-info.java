/**
 * Keeps the columns that the application's converters and types have read, so that an entry holds what the database returned and each hit converts it
 * again (ADR 47).
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.conversion;

import org.jspecify.annotations.NullMarked;
