/**
 * Integrates the cache annotations with Jakarta CDI 4.0 and later: a portable extension for CDI Full, a build
 * compatible extension for CDI Lite, and the interceptor that both bind. Depends on
 * {@code io.concordcache.annotations}, which is independent of CDI.
 */
@NullMarked
package io.concordcache.annotations.cdi;

import org.jspecify.annotations.NullMarked;
