/**
 * The registry of open stores in this JVM. JCache and Hibernate open stores by URI through it, so that all users of a
 * URI share one member; two members could not use the same directory.
 *
 * <p>Depends on the store SPI, members, clients and their settings, but not on how settings are loaded. Internal: not
 * part of the public API.
 */
@NullMarked
package io.concordcache.raft.node;

import org.jspecify.annotations.NullMarked;
