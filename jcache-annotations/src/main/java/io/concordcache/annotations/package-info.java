/**
 * Implements the JSR-107 annotations ({@code javax.cache.annotation}) independently of any container: validation, key
 * generation and call handling. Works with any JCache provider. Requires only the JDK and {@code javax.cache}; the
 * {@code cdi} package integrates it with Jakarta CDI.
 *
 * <p>A method's annotations are resolved once; each call then looks them up, generates a key and accesses the cache.
 */
@NullMarked
package io.concordcache.annotations;

import org.jspecify.annotations.NullMarked;
