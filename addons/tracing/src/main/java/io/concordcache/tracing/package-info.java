/**
 * Implements the {@link io.concordcache.raft.store.Tracing} SPI with OpenTelemetry spans. Depends only on the
 * OpenTelemetry API, never on its SDK.
 */
@NullMarked
package io.concordcache.tracing;

import org.jspecify.annotations.NullMarked;
