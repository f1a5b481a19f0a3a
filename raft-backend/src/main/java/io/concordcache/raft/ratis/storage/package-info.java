/**
 * The files of a Raft group besides its log: snapshots, the vote and the configuration, with their checks at startup.
 * Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.ratis.storage;

import org.jspecify.annotations.NullMarked;
