/**
 * The binary formats of log entries, snapshots, requests and responses. Every type has a tag and every stream a
 * version. Old formats stay readable, and unknown data is rejected, never skipped.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.wire;

import org.jspecify.annotations.NullMarked;
