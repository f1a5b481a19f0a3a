/**
 * The tags and marks that identify the format of encoded keys and values.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.marshal.format;

import org.jspecify.annotations.NullMarked;
