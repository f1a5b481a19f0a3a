/**
 * Parses the {@code hibernate.cache.concord.*} settings and resolves those of each region.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.config;

import org.jspecify.annotations.NullMarked;
