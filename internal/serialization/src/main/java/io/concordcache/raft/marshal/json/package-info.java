/**
 * Encodes values as JSON with Jackson 3 or 2, and renders stored values as text. The only package that imports Jackson.
 * Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.marshal.json;

import org.jspecify.annotations.NullMarked;
