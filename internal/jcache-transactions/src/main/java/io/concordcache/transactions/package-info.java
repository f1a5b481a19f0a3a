/**
 * Internal: how annotated methods load and change caches, in and outside of database transactions, for the CDI and Spring adapters. Works with
 * any JCache provider; it reaches Concord's only through {@code io.concordcache.spi}. See docs/adr/0041-transactions.md.
 */
@NullMarked
package io.concordcache.transactions;

import org.jspecify.annotations.NullMarked;
