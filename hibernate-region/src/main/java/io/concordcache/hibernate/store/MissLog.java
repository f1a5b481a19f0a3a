package io.concordcache.hibernate.store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger that says why a read has run SQL. No line may contain a value, a key, or anything derived from one. */
public final class MissLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.concordcache.hibernate.misses");

    private MissLog() {}

    /** Writes are traced only while this holds. */
    public static boolean isOn() {
        return LOG.isDebugEnabled();
    }

    public static void write(String line) {
        LOG.debug("{}", line);
    }
}
