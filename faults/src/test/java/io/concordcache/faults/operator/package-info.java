/**
 * Runs random operator actions against real {@code concord server} processes, and checks the membership invariants.
 *
 * <p>The harness uses only what an operator has: {@code bin/concord}, HTTP, signals and directories. {@code ActionPlanner} draws rounds of
 * actions from a seed and tracks them in an {@code MemberInventory}; {@code ClusterRun} executes them under a {@code Workload}. The
 * planner, {@code RemedySelector} and the judges use no clock, process or network, and have unit tests.
 *
 * <p>With shards, a {@code ShardRun} has a {@code ShardOperator} perform procedures on a {@code ShardDeployment}, and a
 * {@code ShardSupervisor} checks them with Java clients.
 *
 * <p>A {@code ListenerRun} checks the events that JCache listeners receive during restarts and pauses.
 */
package io.concordcache.faults.operator;
