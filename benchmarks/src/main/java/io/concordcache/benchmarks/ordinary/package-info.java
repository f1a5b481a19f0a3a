/**
 * The ordinary model of the application benchmark: a shop whose mapping is tuned for no particular cache. It is in this module so that the
 * build can test its counts without the peers.
 */
@NullMarked
package io.concordcache.benchmarks.ordinary;

import org.jspecify.annotations.NullMarked;
