/** Repositories of Spring Session as systems under test. */
@NullMarked
package io.concordcache.benchmarks.sessions;

import org.jspecify.annotations.NullMarked;
