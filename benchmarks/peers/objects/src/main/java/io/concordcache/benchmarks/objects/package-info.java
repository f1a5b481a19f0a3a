/** Measures hits with realistic keys and values; run with {@code benchmarks/run --objects}. */
@NullMarked
package io.concordcache.benchmarks.objects;

import org.jspecify.annotations.NullMarked;
