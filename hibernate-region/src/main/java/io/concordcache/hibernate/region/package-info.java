/**
 * Maps each region to a cache in the store, and implements the query results and timestamps regions.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.region;

import org.jspecify.annotations.NullMarked;
