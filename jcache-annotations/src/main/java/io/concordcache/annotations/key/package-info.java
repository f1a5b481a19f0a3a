/** Finds the state that identifies a key parameter, by calling its {@code equals} with modified copies. Internal; uses only the JDK. */
@NullMarked
package io.concordcache.annotations.key;

import org.jspecify.annotations.NullMarked;
