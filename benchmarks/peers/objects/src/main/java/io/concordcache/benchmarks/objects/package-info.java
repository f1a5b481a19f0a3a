/** Hits with the keys and values that applications cache; {@code benchmarks/run --objects} measures them. */
@NullMarked
package io.concordcache.benchmarks.objects;

import org.jspecify.annotations.NullMarked;
