/**
 * Invalidates changes by plain SQL, which triggers record in a change table (ADR 45). Only the {@code Postgresql} classes contain SQL.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.change;

import org.jspecify.annotations.NullMarked;
