/**
 * What annotated methods need from Concord's JCache provider beyond JSR-107. The provider implements it and
 * {@code io.concordcache.transactions} uses it, so that neither depends on the other. It is in the only module that both need, and is the only
 * package there that uses {@code javax.cache}.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.spi;

import org.jspecify.annotations.NullMarked;
