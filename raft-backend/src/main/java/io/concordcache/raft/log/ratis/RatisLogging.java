package io.concordcache.raft.log.ratis;

import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Ratis' output out of the application's log: Ratis writes a hundred lines at each start, and warnings and errors
 * during a graceful shutdown. Concord reports the failures of a store itself.
 *
 * <p>A level that the application has set takes precedence, whether on the logger, a descendant or an ancestor. The
 * root logger's level does not, because most libraries default it to INFO or DEBUG.
 */
public final class RatisLogging {
    /** Has the name that applications may have configured. */
    private static final Logger LOG = LoggerFactory.getLogger("io.concordcache.raft.log.RatisLogging");

    private static final String ENGINE = "org.apache.ratis";

    /** Ordered from narrowest to widest, so that a level set here is not mistaken for the application's. */
    private static final Map<String, LogLevelAdapter.Level> LEVELS = new LinkedHashMap<>();

    static {
        // logs an error for each request that arrives during shutdown
        LEVELS.put(ENGINE + ".server.RaftServer$Division", LogLevelAdapter.Level.OFF);
        // logs an error for a second single node in one JVM, because both register under the same name
        LEVELS.put(ENGINE + ".util.JmxRegister", LogLevelAdapter.Level.OFF);
        LEVELS.put(ENGINE, LogLevelAdapter.Level.ERROR);
    }

    private RatisLogging() {}

    /** Lowers Ratis' log levels. Call it at each start: the application may have reloaded its logging configuration. */
    public static void quiet() {
        for (LogLevelAdapter levels : LogLevelAdapter.inUse()) {
            try {
                for (Map.Entry<String, LogLevelAdapter.Level> wanted : LEVELS.entrySet()) {
                    if (!isSet(levels, wanted.getKey())) {
                        levels.quieten(wanted.getKey(), wanted.getValue());
                    }
                }
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                LOG.debug("cannot set the log levels of {}", ENGINE, e);
            }
        }
    }

    private static boolean isSet(LogLevelAdapter levels, String logger) throws ReflectiveOperationException {
        for (String name = logger; ; name = name.substring(0, name.lastIndexOf('.'))) {
            if (levels.isSet(name)) {
                return true;
            }
            if (name.indexOf('.') < 0) {
                return false;
            }
        }
    }
}
