/**
 * Spring's cache abstraction on Concord: guarded loads, asynchronous results, transactions and outages. It replaces
 * Spring's JCache adapter and cache interceptor with subclasses, so applications inject the same types (ADR 35).
 * Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.spring.cache;

import org.jspecify.annotations.NullMarked;
