/**
 * Runs a member's Ratis server: starts it, appends entries and changes its membership. Internal: not part of the public
 * API.
 */
@NullMarked
package io.concordcache.raft.ratis;

import org.jspecify.annotations.NullMarked;
