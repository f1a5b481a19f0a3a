/**
 * Notices what happens to the database without a write that Concord sees: migrations, restores, failovers, schema changes, and connections that switch
 * to a tenant (ADR 59).
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.check;

import org.jspecify.annotations.NullMarked;
