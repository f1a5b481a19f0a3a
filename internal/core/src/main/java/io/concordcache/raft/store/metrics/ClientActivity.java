package io.concordcache.raft.store.metrics;

/**
 * How clients' reads were served. Clients report their local hits to a member when they renew their lease.
 *
 * @param connected the number of clients with a connection to the member, idle ones included; 0 on a client
 * @param localHits the number of keys that a near cache served
 * @param remoteReads the number of keys for which a read waited for a member
 * @param lapsedLeases the number of leases that expired or were lost
 */
public record ClientActivity(long connected, long localHits, long remoteReads, long lapsedLeases) {
    public static final ClientActivity NONE = new ClientActivity(0, 0, 0, 0);
}
