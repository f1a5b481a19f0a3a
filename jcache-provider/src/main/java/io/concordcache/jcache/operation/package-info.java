/**
 * The read and write paths from a cache to the store, including expiry, read-through and write-through. User code
 * (policies, loaders, writers, processors) runs here, in the calling JVM. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.jcache.operation;

import org.jspecify.annotations.NullMarked;
