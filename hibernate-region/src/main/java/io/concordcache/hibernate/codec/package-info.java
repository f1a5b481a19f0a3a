/**
 * Encodes Hibernate's cache keys and values as the bytes that the store holds.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.codec;

import org.jspecify.annotations.NullMarked;
