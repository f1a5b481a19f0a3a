/** Spring Session repositories as systems under test. */
@NullMarked
package io.concordcache.benchmarks.sessions;

import org.jspecify.annotations.NullMarked;
