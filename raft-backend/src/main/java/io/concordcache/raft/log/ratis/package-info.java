/**
 * Sets the log levels of Ratis in the application's logging library.
 * Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.log.ratis;

import org.jspecify.annotations.NullMarked;
