/** Keeps the recent changes of watched caches on every member, so that listeners can resume (ADR 50). Does not use Ratis. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.member.history;

import org.jspecify.annotations.NullMarked;
