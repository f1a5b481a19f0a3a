/** Exposes the metrics of a store through JMX. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.management;

import org.jspecify.annotations.NullMarked;
