/**
 * The threads, clocks and messages that drive the read-lease protocols of {@code raft.lease}. Internal: not part of the
 * public API.
 */
@NullMarked
package io.concordcache.raft.ratis.lease;

import org.jspecify.annotations.NullMarked;
