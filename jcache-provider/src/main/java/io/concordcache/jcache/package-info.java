/**
 * The JSR-107 (javax.cache 1.1.1) provider with its cache managers and caches, built on the store SPI. A cache
 * validates arguments and interprets outcomes; store access is in {@code operation}.
 */
@NullMarked
package io.concordcache.jcache;

import org.jspecify.annotations.NullMarked;
