package io.concordcache.raft.log;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger that several classes share. Thread-safe. */
public final class Log {
    /** The logger for the lifecycle of stores: startup, leader changes and shutdown. */
    public static final Logger STORES = LoggerFactory.getLogger("io.concordcache");

    private Log() {}
}
