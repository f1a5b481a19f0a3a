/**
 * Implements Hibernate's domain data region and its access strategies for entities, collections and natural ids.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.access;

import org.jspecify.annotations.NullMarked;
