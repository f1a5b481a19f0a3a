/**
 * Reaches the members of Hibernate and Spring that are internal or differ between versions, and checks that they exist.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.reflect;

import org.jspecify.annotations.NullMarked;
