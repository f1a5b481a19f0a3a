/**
 * Listens to Hibernate events for changes that Hibernate does not report to the cache.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.event;

import org.jspecify.annotations.NullMarked;
