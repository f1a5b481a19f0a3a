package io.concordcache.benchmarks.member;

/**
 * Adapts one member or client of a system under test in this JVM. Implementations need a public no-argument
 * constructor.
 */
public interface Subject {

    /** Starts this member or client; returns when all members of its cluster serve. */
    void start(NodeAssignment seat) throws Exception;

    /** Opens the unbounded cluster-wide cache for this value type. Called once per type. */
    CacheAdapter open(ValueType type) throws Exception;

    /** Returns this member's role. */
    default Role role() throws Exception {
        return Role.ANY;
    }

    /** Returns the near-cache invalidations that members have sent so far, or 0 if they do not count them. */
    default long drops() throws Exception {
        return 0;
    }

    /** Returns this client's view of the cluster, for systems that have a leader. */
    default RaftStatus status() throws Exception {
        throw new UnsupportedOperationException("there is no leader");
    }

    /** Replaces the clients of this JVM with this many, each of which reads from this many caches and then stays idle. */
    default void idle(int clients, int caches) throws Exception {
        throw new UnsupportedOperationException("there are no idle clients");
    }

    /** Stops anything that would outlive this JVM, which is halted afterwards. */
    default void end() throws Exception {}

    /** A member's role in its cluster. */
    enum Role {
        LEADER,
        FOLLOWER,
        /** The system has no roles. */
        ANY
    }
}
