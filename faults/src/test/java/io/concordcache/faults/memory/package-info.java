/** Floods of writes into small heaps, embedded and on servers. */
@NullMarked
package io.concordcache.faults.memory;

import org.jspecify.annotations.NullMarked;
