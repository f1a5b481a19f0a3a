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
