/**
 * Checks cache histories for per-key linearizability, a total order across keys by log index, and the weaker read
 * levels. It uses no clock, threads or product code; simulations and process tests supply the
 * {@link io.concordcache.raft.history.Op operations}.
 *
 * <p>Based on Herlihy and Wing, "Linearizability" (TOPLAS 1990); Wing and Gong, "Testing and verifying concurrent
 * objects" (JPDC 1993); Lowe, "Testing for linearizability" (CCPE 2017); Gibbons and Korach, "Testing shared memories"
 * (SIAM J. Computing 1997); Golab, Li and Shah, "Analyzing consistency properties for fun and profit" (PODC 2011).
 */
package io.concordcache.raft.history;
