/** Measures application startup time and the size of the runtime dependencies. */
@NullMarked
package io.concordcache.benchmarks.startup;

import org.jspecify.annotations.NullMarked;
