/** Compresses large values and the traffic between members. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.marshal.compress;

import org.jspecify.annotations.NullMarked;
