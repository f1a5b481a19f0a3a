/**
 * The syntax that the settings of all modules share. Uses only the JDK, since the CDI annotations use it without the store. Internal: not part
 * of the public API.
 */
@NullMarked
package io.concordcache.raft.text;

import org.jspecify.annotations.NullMarked;
