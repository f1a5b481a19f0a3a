/** The Raft log and its segment files, written on the appending thread. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.ratis.log;

import org.jspecify.annotations.NullMarked;
