/**
 * What follows from a session factory's mapping: which tables each cached role depends on, and how its values are tagged. Does no I/O.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.mapping;

import org.jspecify.annotations.NullMarked;
