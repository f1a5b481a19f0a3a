/**
 * Authorization: parses grants from the access file and checks requests and commands against them, independent of
 * connections. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.access;

import org.jspecify.annotations.NullMarked;
