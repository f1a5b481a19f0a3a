package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A workload that each system runs in turn.
 *
 * @param threads the threads on each member under load
 */
record WorkloadStep(OperationType work, ValueType type, int valueBytes, int threads, Where where) {
    private static final int KEYS = 10_000;
    private static final int MOST_BYTES = 32 << 20;
    static final int VALUE_BYTES = 100;

    /** Selects the processes that run the workload. */
    enum Where {
        /** One member: the leader, if the system has one. */
        ONE,
        /** The leader and then a follower, or one member if the system has no leader. */
        EACH_ROLE,
        /** Each role, and then a client if the system has one. */
        EACH_ROLE_AND_CLIENT,
        /** A client, if the system has one. */
        CLIENT,
        /** All members concurrently. */
        ALL
    }

    private static final WorkloadStep GET =
            new WorkloadStep(OperationType.GET, ValueType.STRING, VALUE_BYTES, 1, Where.EACH_ROLE_AND_CLIENT);
    private static final WorkloadStep GET_LIST =
            new WorkloadStep(OperationType.GET, ValueType.LIST, VALUE_BYTES, 1, Where.EACH_ROLE);
    static final WorkloadStep PUT =
            new WorkloadStep(OperationType.PUT, ValueType.STRING, VALUE_BYTES, 1, Where.EACH_ROLE_AND_CLIENT);
    private static final WorkloadStep PUT_64 =
            new WorkloadStep(OperationType.PUT, ValueType.STRING, VALUE_BYTES, 64, Where.EACH_ROLE_AND_CLIENT);

    /** The steps for a cluster. */
    static final List<WorkloadStep> CLUSTER = List.of(
            GET,
            GET_LIST,
            new WorkloadStep(OperationType.MIXED, ValueType.STRING, VALUE_BYTES, 2, Where.ALL),
            PUT,
            PUT_64,
            new WorkloadStep(OperationType.PUT_ALL, ValueType.STRING, VALUE_BYTES, 1, Where.EACH_ROLE));

    /** The steps for a single-JVM cache. */
    static final List<WorkloadStep> LOCAL = List.of(GET, GET_LIST, PUT);

    /** The steps for a single node. */
    static final List<WorkloadStep> ALONE = List.of(GET, PUT, PUT_64);

    static final WorkloadStep MANY_PUTS =
            new WorkloadStep(OperationType.PUT, ValueType.STRING, VALUE_BYTES, 64, Where.ONE);
    static final WorkloadStep MANY_PUTS_OF_CLIENT =
            new WorkloadStep(OperationType.PUT, ValueType.STRING, VALUE_BYTES, 64, Where.CLIENT);

    /** The steps that compare cluster sizes. */
    static final List<WorkloadStep> GROWTH =
            List.of(new WorkloadStep(OperationType.PUT, ValueType.STRING, VALUE_BYTES, 1, Where.ONE));

    /** Returns the steps that measure a cluster's throughput against threads and value size. */
    static List<WorkloadStep> sweep() {
        List<WorkloadStep> steps = new ArrayList<>();
        for (int threads : new int[] {2, 4, 8, 16, 32}) {
            steps.add(new WorkloadStep(OperationType.PUT, ValueType.STRING, VALUE_BYTES, threads, Where.ONE));
        }
        for (int bytes : new int[] {1 << 10, 10 << 10, 100 << 10}) {
            steps.add(new WorkloadStep(OperationType.GET, ValueType.STRING, bytes, 1, Where.ONE));
            steps.add(new WorkloadStep(OperationType.PUT, ValueType.STRING, bytes, 1, Where.ONE));
        }
        return steps;
    }

    List<WorkloadLocation> places(SystemUnderTest candidate) {
        return switch (where) {
            case ALL -> List.of(WorkloadLocation.ALL);
            case ONE -> List.of(candidate.hasLeader() ? WorkloadLocation.LEADER : WorkloadLocation.ANY);
            case EACH_ROLE -> roles(candidate);
            case EACH_ROLE_AND_CLIENT ->
                Stream.concat(roles(candidate).stream(), client(candidate).stream())
                        .toList();
            case CLIENT -> client(candidate);
        };
    }

    private static List<WorkloadLocation> roles(SystemUnderTest candidate) {
        return candidate.hasLeader()
                ? List.of(WorkloadLocation.LEADER, WorkloadLocation.FOLLOWER)
                : List.of(WorkloadLocation.ANY);
    }

    private static List<WorkloadLocation> client(SystemUnderTest candidate) {
        return candidate.client().isEmpty() ? List.of() : List.of(WorkloadLocation.CLIENT);
    }

    WorkloadStep withThreads(int count) {
        return new WorkloadStep(work, type, valueBytes, count, where);
    }

    /** Creates the task. Large values use fewer keys, so that they fit in small heaps. */
    WorkloadSpec task(double seconds) {
        return new WorkloadSpec(
                work, type, valueBytes, Math.min(KEYS, MOST_BYTES / valueBytes), threads, (long) (seconds * 1000));
    }

    String title() {
        String what = switch (work) {
            case GET -> type == ValueType.STRING ? "get hit, immutable value" : "get hit, mutable value";
            case MIXED -> "99 % gets, 1 % puts, on each member";
            case PUT -> "put";
            case PUT_ALL -> "putAll of " + OperationType.BATCH;
        };
        return what + ", " + threads + (threads == 1 ? " thread" : " threads")
                + (valueBytes == VALUE_BYTES ? "" : ", " + (valueBytes >> 10) + " KB");
    }
}
