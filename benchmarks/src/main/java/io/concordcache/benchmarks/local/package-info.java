/** Single-JVM caches, which give a lower bound for the cost of a get. */
@NullMarked
package io.concordcache.benchmarks.local;

import org.jspecify.annotations.NullMarked;
