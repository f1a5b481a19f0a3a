/**
 * Describes the statements that a session runs, for the listener that decides what they invalidate.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.statement;

import org.jspecify.annotations.NullMarked;
