package io.concordcache.raft.ratis.link;

import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;

/**
 * Tells a client's connection from that of a member or of the status command by its requests, since some commands
 * introduce themselves as clients do. Only for statistics. One thread records; any may read.
 */
final class ClientDetector {

    private boolean hasProbed;
    private volatile boolean actsAsClient;
    private volatile boolean isExcluded;

    void record(Request request) {
        if (isExcluded) {
            return;
        }
        // A client with streams is counted by its connection for calls.
        if (isOnlyFromMembers(request) || request instanceof StreamRequest.OpenStream) {
            isExcluded = true;
        } else if (request instanceof PeerRequest.Probe && !hasProbed) {
            hasProbed = true; // a command probes once, an idle client periodically
        } else if (!actsAsClient
                && !(request instanceof StatusRequest.Status
                        || request instanceof StatusRequest.Releases
                        || request instanceof StatusRequest.Diagnostics
                        || request instanceof StatusRequest.Introduction
                        || request instanceof Request.Relay
                        || request instanceof StreamRequest.WatchHistory
                        || request instanceof CatalogRequest.Shard)) {
            actsAsClient = true;
        }
    }

    private static boolean isOnlyFromMembers(Request request) {
        return request instanceof PeerRequest.Position
                || request instanceof StatusRequest.Memory
                || request instanceof StatusRequest.Activity
                || request instanceof StatusRequest.Usage
                || request instanceof PeerRequest.Readiness
                || request instanceof PeerRequest.Fetch
                || (request instanceof Request.Append append && !append.from().isEmpty())
                || (request instanceof PeerRequest.Probe probe && (probe.from() != null || probe.wantsClients()));
    }

    boolean isClient() {
        return actsAsClient && !isExcluded;
    }
}
