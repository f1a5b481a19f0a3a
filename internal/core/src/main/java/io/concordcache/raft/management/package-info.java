/** Exposes the metrics of a store through JMX. */
@NullMarked
package io.concordcache.raft.management;

import org.jspecify.annotations.NullMarked;
