package io.concordcache.raft.ratis.link;

import io.concordcache.raft.wire.Request;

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
        if (isOnlyFromMembers(request) || request instanceof Request.OpenStream) {
            isExcluded = true;
        } else if (request instanceof Request.Probe && !hasProbed) {
            hasProbed = true; // a command probes once, an idle client periodically
        } else if (!actsAsClient
                && !(request instanceof Request.Status
                        || request instanceof Request.Releases
                        || request instanceof Request.Diagnostics
                        || request instanceof Request.Introduction
                        || request instanceof Request.Relay
                        || request instanceof Request.WatchHistory
                        || request instanceof Request.Shard)) {
            actsAsClient = true;
        }
    }

    private static boolean isOnlyFromMembers(Request request) {
        return request instanceof Request.Position
                || request instanceof Request.Memory
                || request instanceof Request.Activity
                || request instanceof Request.Usage
                || request instanceof Request.Readiness
                || request instanceof Request.Fetch
                || (request instanceof Request.Append append && !append.from().isEmpty())
                || (request instanceof Request.Probe probe && (probe.from() != null || probe.wantsClients()));
    }

    boolean isClient() {
        return actsAsClient && !isExcluded;
    }
}
