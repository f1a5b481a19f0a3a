/**
 * Finds out what a query selects and fetches, from Hibernate's internal form of it.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.query;

import org.jspecify.annotations.NullMarked;
