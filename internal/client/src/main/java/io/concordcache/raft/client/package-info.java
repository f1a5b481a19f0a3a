/**
 * The store of a client, which holds no replica and sends requests to members. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.client;

import org.jspecify.annotations.NullMarked;
