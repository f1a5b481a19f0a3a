/**
 * Tells the instances that share a store and a region prefix what each of them caches, so that a write invalidates the entries of other application
 * versions too (ADR 61). {@code Profile} and {@code Roster} decide, and the other classes connect them to the store.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.registry;

import org.jspecify.annotations.NullMarked;
