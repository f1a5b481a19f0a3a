/** Micrometer meters for the store SPI. Independent of JCache and of the server. */
@NullMarked
package io.concordcache.metrics;

import org.jspecify.annotations.NullMarked;
