/**
 * Routes the calls on partitioned caches to the shards that own their keys. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.shard.route;

import org.jspecify.annotations.NullMarked;
