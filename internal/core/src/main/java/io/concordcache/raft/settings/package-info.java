/**
 * The startup settings of members and clients, as records that hold no resources. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.settings;

import org.jspecify.annotations.NullMarked;
