/** The shop that is measured, and the process of one instance. Its data is in {@code shop.sql}. */
@NullMarked
package io.concordcache.benchmarks.application.shop;

import org.jspecify.annotations.NullMarked;
