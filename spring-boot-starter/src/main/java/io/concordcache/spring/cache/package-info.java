/**
 * Spring's cache abstraction on Concord: guarded loads, asynchronous results, transactions and outages. Internal. It replaces Spring's
 * JCache adapter and cache interceptor with subclasses, so applications inject the same types: docs/adr/0035-spring-caches.md.
 */
@NullMarked
package io.concordcache.spring.cache;

import org.jspecify.annotations.NullMarked;
