package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;

/** The entries of the timestamps region that tell whether cacheable queries read a query space. No method waits for the network. Thread-safe. */
public interface SpaceMarkers {
    /** What a node knows of a space's marker. */
    enum State {
        /** A cacheable query has asked that nobody keeps the space locked. */
        QUERIED,
        /** A writer has announced a standing lock, and no query has objected. */
        UNQUERIED,
        ABSENT,
        /** This node cannot read the marker under a read lease. */
        UNKNOWN
    }

    /** A marker as a node has read it. The version is 0 if the marker is absent or unknown. */
    record Marker(State state, long version) {
        public static final Marker ABSENT = new Marker(State.ABSENT, 0);
        public static final Marker UNKNOWN = new Marker(State.UNKNOWN, 0);
    }

    /** Returns {@link State#UNQUERIED} only if a valid read lease proves that the marker is current. */
    Marker read(Bytes space);

    /** Starts to fetch an unknown marker. */
    void fetch(Bytes space);

    /** Starts to create an {@link State#UNQUERIED} marker, unless the space has a marker. */
    void announce(Bytes space);
}
