/**
 * Injects faults into real members and clients, and checks their histories.
 *
 * <p>A {@link io.concordcache.faults.FaultPlan} generates the faults and a {@link io.concordcache.faults.OperationMix} the
 * operations, both from a seed. Members and clients are processes in network namespaces
 * ({@link io.concordcache.faults.NodeProcesses}). Each {@link io.concordcache.faults.Worker} thread records its requests and
 * responses in a {@link io.concordcache.faults.OperationJournal}, and the {@link io.concordcache.faults.JournalChecker} passes these to
 * the history checker. The checks treat the product as a black box.
 */
package io.concordcache.faults;
