/** A helpdesk whose pages are mostly queries on tables that it also writes. Its mapping is tuned for no particular cache. */
@NullMarked
package io.concordcache.benchmarks.helpdesk;

import org.jspecify.annotations.NullMarked;
