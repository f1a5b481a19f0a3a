/**
 * An application that caches the versions of database rows through every load path, and checks each read against the removals that
 * were acknowledged before it began. It knows nothing of faults. {@link io.concordcache.faults.loads.LoadPath} lists the paths.
 */
@NullMarked
package io.concordcache.faults.loads;

import org.jspecify.annotations.NullMarked;
