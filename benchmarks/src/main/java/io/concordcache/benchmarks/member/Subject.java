package io.concordcache.benchmarks.member;

/** A system under test, as one member or client of it in this JVM. Implementations have a public constructor without arguments. */
public interface Subject {

    /** Starts this member or client; returns when all members of its cluster serve. */
    void start(Seat seat) throws Exception;

    /** The unbounded cache for values of this type, the same on all members; called once for each type. */
    Entries open(ValueType type) throws Exception;

    /** Whether this member is told apart from others, and how. */
    default Role role() throws Exception {
        return Role.ANY;
    }

    /** How often clients were told to drop copies so far, as the members count it; 0 if they do not. */
    default long drops() throws Exception {
        return 0;
    }

    /** The cluster as this client sees it, for systems that have a leader. */
    default RaftStatus status() throws Exception {
        throw new UnsupportedOperationException("there is no leader");
    }

    /** Ends what would outlive this JVM, which is halted then. */
    default void end() throws Exception {}

    /** What a member is in its cluster. */
    enum Role {
        LEADER,
        FOLLOWER,
        /** The system does not tell its members apart. */
        ANY
    }
}
