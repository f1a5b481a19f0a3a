/**
 * The admin port of a server: the HTTP API, health, metrics and the console, on top of the store SPI. The only package
 * that uses HTTP; it depends on neither Ratis nor JCache.
 */
@NullMarked
package io.concordcache.admin;

import org.jspecify.annotations.NullMarked;
