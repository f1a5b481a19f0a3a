/** The threads, clocks and messages that drive the read-lease protocols of {@code raft.lease}. Internal. */
@NullMarked
package io.concordcache.raft.ratis.lease;

import org.jspecify.annotations.NullMarked;
