package io.concordcache.raft.core.value;

/**
 * The id of a client session. {@link io.concordcache.raft.core.ControlCommand.Register} assigns it, and it is never reused.
 */
public record ClientId(long high, long low) implements Comparable<ClientId> {
    /** The id of a client without a session, which can only register. */
    public static final ClientId NONE = new ClientId(0, 0);

    /** Returns the id of the session opened by the {@link io.concordcache.raft.core.ControlCommand.Register} with this timestamp. */
    public static ClientId of(long stamp) {
        return new ClientId(0, stamp);
    }

    @Override
    public int compareTo(ClientId other) {
        int order = Long.compare(high, other.high);
        return order != 0 ? order : Long.compare(low, other.low);
    }
}
