/**
 * Compares a share of hits with the database, and reports a difference only if nothing but a wrong entry explains it (ADR 53).
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.verify;

import org.jspecify.annotations.NullMarked;
