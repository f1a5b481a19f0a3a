/** Measures a shop with and without a second-level cache; run with {@code benchmarks/run --application}. */
@NullMarked
package io.concordcache.benchmarks.application;

import org.jspecify.annotations.NullMarked;
