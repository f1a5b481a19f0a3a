/**
 * Membership changes, recovery, feature levels, graceful shutdown and status. Carries out the decisions of
 * {@code raft.membership}. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.member.admin;

import org.jspecify.annotations.NullMarked;
