/**
 * Stores the results of methods so that a hit equals the result, or is a miss. See docs/adr/0065-method-results.md.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.marshal.result;

import org.jspecify.annotations.NullMarked;
