package io.concordcache.raft.log;

import io.concordcache.raft.log.backend.Loggers;
import org.slf4j.Logger;

/** The loggers of the store and its adapters. Thread-safe. */
public final class Log {
    /** The logger for the lifecycle of stores: startup, leader changes and shutdown. */
    public static final Logger STORES = of("io.concordcache");

    private Log() {}

    public static Logger of(Class<?> writer) {
        return of(writer.getName());
    }

    public static Logger of(String name) {
        return Loggers.of(name);
    }
}
