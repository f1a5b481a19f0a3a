/** Runs the example and checks its results. */
@NullMarked
package io.concordcache.examples.sessions;

import org.jspecify.annotations.NullMarked;
