/**
 * Membership decisions as pure code: which members bootstrap, join, vote in, leave or recover a cluster. Uses no clock,
 * socket or file; time and random numbers are arguments. {@code raft.member} carries the decisions out, and one seeded
 * simulation drives the same code. See docs/adr/0031-membership-invariants.md. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.membership;

import org.jspecify.annotations.NullMarked;
