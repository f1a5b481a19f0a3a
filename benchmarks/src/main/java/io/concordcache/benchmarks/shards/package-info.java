/** Measures partitioned caches on server processes: four shards against one, and the addition of a shard under load. */
@NullMarked
package io.concordcache.benchmarks.shards;

import org.jspecify.annotations.NullMarked;
