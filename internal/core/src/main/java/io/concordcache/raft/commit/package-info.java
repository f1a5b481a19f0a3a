/**
 * The write path that members and clients share, independent of Ratis: concurrent commands are batched into one log
 * entry. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.commit;

import org.jspecify.annotations.NullMarked;
