package io.concordcache.hibernate.config;

import io.concordcache.raft.text.Switches;

/** The values of the setting {@code outbox-lease} (ADR 54). */
public enum LeaseMode {
    OFF,
    /** This node has the lease. Others may commit with neither a soft lock nor the lease. */
    ON,
    /** This node has the lease, and so has each node that may commit without a soft lock. */
    ALL;

    static LeaseMode parse(String text) {
        if (text.strip().equalsIgnoreCase("all")) {
            return ALL;
        }
        return Switches.parse(text) ? ON : OFF;
    }
}
