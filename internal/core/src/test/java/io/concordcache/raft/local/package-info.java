/**
 * The store SPI on one in-process state machine, through the wire format and without replication. For tests and
 * simulations.
 */
@NullMarked
package io.concordcache.raft.local;

import org.jspecify.annotations.NullMarked;
