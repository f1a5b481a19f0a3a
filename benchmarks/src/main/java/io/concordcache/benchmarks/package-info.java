/**
 * The benchmark driver, which compares Concord with other systems. It starts members as processes and measures the
 * systems in turn over several rounds. {@code benchmarks/run} starts it.
 */
@NullMarked
package io.concordcache.benchmarks;

import org.jspecify.annotations.NullMarked;
