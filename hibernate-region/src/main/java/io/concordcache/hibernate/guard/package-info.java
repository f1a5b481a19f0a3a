/**
 * Decides which guards a write locks, and which a query's result needs (ADR 66). It does no I/O.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.guard;

import org.jspecify.annotations.NullMarked;
