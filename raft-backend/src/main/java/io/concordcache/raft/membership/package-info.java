/**
 * Membership decisions as pure code: who bootstraps a cluster, who joins, votes, leaves or recovers it. No clock, socket or file;
 * time and random numbers are arguments. {@code raft.member} carries the decisions out, and one seeded simulation drives the
 * same code. See docs/adr/0031-membership-invariants.md.
 */
@NullMarked
package io.concordcache.raft.membership;

import org.jspecify.annotations.NullMarked;
