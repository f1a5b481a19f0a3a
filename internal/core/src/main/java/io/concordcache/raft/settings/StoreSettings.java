package io.concordcache.raft.settings;

import java.time.Duration;

/** The settings of a store: a single node, a cluster member, or a client. */
public sealed interface StoreSettings permits MemberSettings, ClientSettings {
    String clusterName();

    Duration operationTimeout();

    /** Returns the size limits. */
    SizeLimits limits();
}
