/** Single-JVM JMH benchmarks; run with {@code benchmarks/run --jmh}. */
@NullMarked
package io.concordcache.benchmarks.jmh;

import org.jspecify.annotations.NullMarked;
