/**
 * Schedules asynchronous calls: their order, their threads and backpressure. Knows nothing of what a call does. See
 * docs/adr/0042-asynchronous-calls.md. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.jcache.async;

import org.jspecify.annotations.NullMarked;
