/**
 * What the starter assumes about Spring beyond its documented contracts: private fields, the order of an interceptor's calls, the names of
 * transactions, and which beans can be replaced. {@code SpringCheck} verifies it at startup, and {@code GuardReport} logs each guard that
 * cannot be installed. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.spring.compat;

import org.jspecify.annotations.NullMarked;
