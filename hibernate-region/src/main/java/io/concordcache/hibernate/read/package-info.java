/**
 * Decides how a session reads cached entities and collections. Hibernate asks for one key at a time, so this package predicts the next
 * keys, prefetches them in bulk, and reports a miss where a hit would cost more SQL. A wrong prediction costs time, never consistency.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.read;

import org.jspecify.annotations.NullMarked;
