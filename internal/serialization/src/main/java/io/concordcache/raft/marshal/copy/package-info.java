/**
 * Shares or copies decoded values, so that a near-cache hit needs no deserialization. Internal: not part of the public
 * API.
 */
@NullMarked
package io.concordcache.raft.marshal.copy;

import org.jspecify.annotations.NullMarked;
