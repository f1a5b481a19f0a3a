/**
 * The cache store of a member, and the wiring and lifecycle of its components. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.member;

import org.jspecify.annotations.NullMarked;
