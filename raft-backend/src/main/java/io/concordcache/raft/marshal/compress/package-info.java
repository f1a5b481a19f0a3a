/** Compression of large values and of the traffic between members. Internal. */
@NullMarked
package io.concordcache.raft.marshal.compress;

import org.jspecify.annotations.NullMarked;
