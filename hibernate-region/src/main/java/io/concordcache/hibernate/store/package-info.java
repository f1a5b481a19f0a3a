/**
 * Connects a session factory to the store: sends reads and soft locks, and recovers from outages by clearing regions or
 * replaying the outbox.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.store;

import org.jspecify.annotations.NullMarked;
