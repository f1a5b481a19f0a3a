/** Applications that tests load with separate class loaders. */
@NullMarked
package io.concordcache.jcache.apps;

import org.jspecify.annotations.NullMarked;
