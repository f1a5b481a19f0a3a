/**
 * Finds the keys, roles and query spaces that a statement changes, from its SQL and its parameters.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.write;

import org.jspecify.annotations.NullMarked;
