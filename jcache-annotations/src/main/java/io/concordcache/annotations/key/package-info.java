/** Finds the state that identifies a key parameter, by calling its {@code equals} with modified copies. Internal. */
@NullMarked
package io.concordcache.annotations.key;

import org.jspecify.annotations.NullMarked;
