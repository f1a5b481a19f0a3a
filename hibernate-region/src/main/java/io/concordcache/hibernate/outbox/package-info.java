/**
 * Lets transactions commit without a soft lock: the outbox table, and the lease that keeps all nodes from serving what it lists (ADR 54).
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.outbox;

import org.jspecify.annotations.NullMarked;
