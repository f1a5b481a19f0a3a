/** A Spring application under load whose servers fail together: what its callers notice, and how soon it recovers. */
@NullMarked
package io.concordcache.faults.outage;

import org.jspecify.annotations.NullMarked;
